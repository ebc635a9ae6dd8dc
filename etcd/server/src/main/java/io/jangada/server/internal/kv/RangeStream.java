// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.kv;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RangeRequest.SortOrder;
import io.jangada.api.etcd.RangeRequest.SortTarget;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.api.etcd.RangeStreamResponse;
import io.jangada.mvcc.RangePage;
import io.jangada.server.internal.apply.Allowance;
import io.jangada.server.internal.apply.RangeReader;
import io.jangada.server.internal.turns.ResponseMemory;
import io.jangada.server.internal.turns.ScheduledCall;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A range that is sent as a stream of messages, all from one revision (etcd 3.7: RangeStream). Each message is read when the client has
 * room for it. The last one has the header and the count. The first message has ten keys; the next ones grow, up to the size limit of a
 * request, unless memory is scarce. Each message is a read with its own turns, and the stream holds nothing between them.
 * For one thread at a time.
 */
public final class RangeStream {
    private static final int FIRST_KEYS = 10;
    private static final int KEYS_MAX = 10_000;
    /** The maximum size of a sorted answer, which is one message. */
    private static final long SORTED_BYTES_MAX = 4 << 20;

    private final ScheduledCall<RangeStreamResponse> call;
    private final RangeRequest request;
    private final ServerCallStreamObserver<RangeStreamResponse> out;
    /** Whether the stream waits for its client. The thread that clears this reads the next message. */
    private final AtomicBoolean isIdle = new AtomicBoolean();
    private RangeRequest rest;
    /** The newest revision when the stream began. A client that watches from the next one on misses no event. */
    private long begunAt;
    private long sent;
    private long keys = FIRST_KEYS;

    /** Must be called while the call starts. */
    RangeStream(ScheduledCall<RangeStreamResponse> call, RangeRequest request) {
        this.call = call;
        this.request = request;
        this.rest = request;
        this.out = (ServerCallStreamObserver<RangeStreamResponse>) call.out();
        out.setOnCancelHandler(() -> {});
        out.setOnReadyHandler(this::maybeRead);
    }

    /** Whether {@code request} can be answered as a stream: it has no filter, and no order but that of the keys (etcd: IsDefaultOrdering). */
    public static boolean isSupported(RangeRequest request) {
        return (request.getSortOrder() == SortOrder.NONE
                || (request.getSortOrder() == SortOrder.ASCEND
                        && request.getSortTarget() == SortTarget.KEY))
                && request.getMinModRevision() == 0 && request.getMaxModRevision() == 0
                && request.getMinCreateRevision() == 0 && request.getMaxCreateRevision() == 0;
    }

    public static Status unsupported() {
        return Status.UNIMPLEMENTED.withDescription(
                "etcdserver: RangeStream does not support this sort order or revision filter: use Range");
    }

    /** Reads the next message as soon as the client has room. Called when the read is permitted, and after each message. */
    void resume() {
        isIdle.set(true);
        maybeRead();
    }

    private void maybeRead() {
        if (out.isReady() && isIdle.compareAndSet(true, false)) {
            NextMessage next = new NextMessage();
            new ReadCall<>(call.answering(next), next).begin();
        }
    }

    /** Reads one message, perhaps several times. The stream moves on only when the message is sent. */
    private final class NextMessage implements Read<RangeResponse>, StreamObserver<RangeResponse> {
        private boolean isLast;

        @Override
        public RangeResponse whole(MeteredView view, Allowance allowance) {
            if (sent == 0) {
                begunAt = view.unmetered().revision();
                rest = request.getRevision() > 0
                        ? request
                        : request.toBuilder().setRevision(begunAt).build();
            }
            // A target without an order sorts too. The last key may come first, so there is only one message.
            isLast = request.getCountOnly() || !RangeReader.isInOrder(request);
            RangeResponse.Builder part = isLast
                    ? RangeReader.read(view, rest, allowance)
                    : page(view, allowance);
            return (isLast ? part.setHeader(call.member().header(begunAt)) : part).build();
        }

        private RangeResponse.Builder page(MeteredView view, Allowance allowance) {
            long left = request.getLimit() == 0 ? Long.MAX_VALUE : request.getLimit() - sent;
            RangePage page = view.first(rest.toBuilder().setLimit(Math.min(keys, left)).build(),
                    call.member().config().maxRequestBytes(), allowance,
                    ResponseMemory.wholeBytesNow(call.ticket()) / 2);
            isLast = !page.hasMore() || page.keyValues().size() == left;
            if (!isLast) {
                return RangeReader.response(page, 0).clearMore();
            }
            return RangeReader.response(page,
                    sent + (page.hasMore()
                            ? RangeReader.count(view.unmetered(), rest)
                            : page.keyValues().size()));
        }

        @Override
        public long bytesMax(long responseBytesMax) {
            return RangeReader.isInOrder(request) ? Long.MAX_VALUE : SORTED_BYTES_MAX;
        }

        @Override
        public StatusRuntimeException tooLarge() {
            return Status.RESOURCE_EXHAUSTED
                    .withDescription("etcdserver: a sorted range stream is limited to "
                            + SORTED_BYTES_MAX + " bytes, and this one is larger: use Range")
                    .asRuntimeException();
        }

        @Override
        public void onNext(RangeResponse part) {
            out.onNext(RangeStreamResponse.newBuilder().setRangeResponse(part).build());
            if (!isLast) {
                sent += part.getKvsCount();
                // The key is copied, since a slice would keep its value in memory.
                rest = RangeReader.after(rest, ByteString
                        .copyFrom(part.getKvsList().getLast().getKey().asReadOnlyByteBuffer()));
                keys = Math.min(KEYS_MAX, keys * 2);
            }
        }

        @Override
        public void onError(Throwable failure) {
            out.onError(failure);
        }

        @Override
        public void onCompleted() {
            if (isLast) {
                out.onCompleted();
            } else {
                resume();
            }
        }
    }
}
