// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.grpc;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RangeRequest.SortOrder;
import io.jangada.api.etcd.RangeRequest.SortTarget;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.api.etcd.RangeStreamResponse;
import io.jangada.mvcc.RangePage;
import io.jangada.mvcc.ReadView;
import io.jangada.server.apply.Allowance;
import io.jangada.server.apply.RangeReader;
import io.jangada.server.apply.RequestRejected;
import io.jangada.server.error.EtcdError;
import io.jangada.server.member.LocalMember;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A range that is sent as a stream of messages, all from one revision (etcd 3.7: RangeStream). Each message is read when the client has
 * room for it. The last one has the header and the count. The first message has ten keys; the next ones grow, up to the size limit of a
 * request. Runs on the readers, one task at a time.
 */
final class RangeStream {
    private static final int FIRST_KEYS = 10;
    private static final int KEYS_MAX = 10_000;
    /** The maximum size of a sorted answer, which is one message. */
    private static final long SORTED_BYTES_MAX = 4 << 20;
    /** Signals that a sorted answer is too large. The client gets another text, which names the limit. */
    private static final EtcdError SORTED_TOO_LARGE = EtcdError.REQUEST_TOO_LARGE;
    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    private final LocalMember member;
    private final RangeRequest request;
    private final ServerCallStreamObserver<RangeStreamResponse> out;
    /** The calls of {@link #pump} that are not handled yet; above 0 while a task runs. */
    private final AtomicInteger calls = new AtomicInteger();
    private ByteString next;
    /** The newest revision when the stream began. A client that watches from the next one on misses no event. */
    private long begunAt;
    private long revision;
    private long sent;
    private long keys = FIRST_KEYS;
    private boolean over;

    /** Must be called while the call starts. */
    RangeStream(LocalMember member, RangeRequest request,
            ServerCallStreamObserver<RangeStreamResponse> out) {
        this.member = member;
        this.request = request;
        this.out = out;
        this.next = request.getKey();
        this.revision = request.getRevision();
    }

    /** Whether {@code request} can be answered as a stream: it has no filter, and no order but that of the keys (etcd: IsDefaultOrdering). */
    static boolean isSupported(RangeRequest request) {
        return (request.getSortOrder() == SortOrder.NONE
                || (request.getSortOrder() == SortOrder.ASCEND
                        && request.getSortTarget() == SortTarget.KEY))
                && request.getMinModRevision() == 0 && request.getMaxModRevision() == 0
                && request.getMinCreateRevision() == 0 && request.getMaxCreateRevision() == 0;
    }

    static Status unsupported() {
        return Status.UNIMPLEMENTED.withDescription(
                "etcdserver: range streams have neither an order nor revision filters");
    }

    /** Sends as many messages as the client has room for. Called when the read is permitted, and when the client has room again. */
    void pump() {
        if (calls.getAndIncrement() == 0) {
            try {
                member.readers().execute(Unexpected.guarded(this::run, out));
            } catch (RejectedExecutionException full) {
                fail(EtcdError.TOO_MANY_REQUESTS);
            }
        }
    }

    private void run() {
        int seen;
        do {
            seen = calls.get();
            try {
                while (!over && out.isReady()) {
                    part();
                    if (!over && hasGivenWay()) {
                        return;
                    }
                }
            } catch (RequestRejected rejected) {
                fail(rejected.error());
            }
        } while (calls.addAndGet(-seen) != 0);
    }

    /* Puts the rest of the work behind other readers' tasks: otherwise, a fast client could occupy a reader as long as it likes. */
    private boolean hasGivenWay() {
        try {
            member.readers().execute(Unexpected.guarded(this::run, out));
            return true;
        } catch (RejectedExecutionException full) {
            return false;
        }
    }

    private void part() {
        long left = request.getLimit() == 0 ? Long.MAX_VALUE : request.getLimit() - sent;
        RangeResponse.Builder part;
        try (ReadView view = member.store().view()) {
            if (begunAt == 0) {
                begunAt = view.revision();
                revision = revision <= 0 ? begunAt : revision;
            }
            RangeRequest rest = request.toBuilder().setKey(next).setRevision(revision).build();
            if (request.getCountOnly()) {
                over = true;
                part = RangeResponse.newBuilder().setCount(RangeReader.count(view, rest));
            } else if (!RangeReader.isInOrder(request)) {
                over = true; // A target without an order sorts too. The last key may come first, so there is only one message.
                part = RangeReader.read(RangeReader.Source.of(view), rest,
                        new Allowance(SORTED_BYTES_MAX, SORTED_TOO_LARGE));
            } else {
                part = part(view, rest, Math.min(keys, left));
            }
            if (over) {
                part.setHeader(member.header(begunAt));
            }
        }
        out.onNext(RangeStreamResponse.newBuilder().setRangeResponse(part).build());
        if (over) {
            out.onCompleted();
        }
    }

    private RangeResponse.Builder part(ReadView view, RangeRequest rest, long limit) {
        RangePage page = RangeReader.page(view, rest, limit, member.config().maxRequestBytes());
        long before = sent;
        sent += page.keyValues().size();
        over = !page.hasMore() || sent == request.getLimit();
        if (over) {
            return RangeReader.response(page,
                    page.hasMore() ? before + RangeReader.count(view, rest) : sent);
        }
        RangeResponse.Builder part = RangeReader.response(page, 0).clearMore();
        next = page.keyValues().getLast().key().concat(ZERO);
        keys = Math.min(KEYS_MAX, keys * 2);
        return part;
    }

    private void fail(EtcdError error) {
        over = true;
        out.onError(error == SORTED_TOO_LARGE
                ? Status.RESOURCE_EXHAUSTED
                        .withDescription("etcdserver: a sorted range stream may have "
                                + SORTED_BYTES_MAX + " bytes, and this one has more: use Range")
                        .asRuntimeException()
                : error.exception());
    }
}
