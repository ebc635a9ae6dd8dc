// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.mvcc.KeyValue;
import io.jangada.mvcc.RangePage;
import io.jangada.mvcc.RangeSize;
import io.jangada.mvcc.ReadView;
import io.jangada.server.answer.LongAnswer;
import io.jangada.server.answer.LongAnswers;
import io.jangada.server.answer.internal.AnswerStream;
import io.jangada.server.apply.RangeReader;
import io.jangada.server.apply.RequestRejected;
import io.jangada.server.error.EtcdError;
import io.jangada.server.member.LocalMember;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A range in the order of keys, without filters. A small answer is sent at once. A larger one may have any size: its length is measured
 * first, and then it is read and sent part by part, all from one view of the store. {@link #run} runs on a reader thread, the rest on the
 * thread of {@link LongRanges}.
 */
final class RangeCall implements LongCall, LongAnswer {
    /** The size of a part; it may exceed this by one key-value. */
    static final int PART_BYTES = 64 << 10;
    /** The limits for one step of measuring: about a millisecond of work. */
    private static final int MEASURED_KEYS_MAX = 1_000;
    private static final int MEASURED_BYTES_MAX = 1 << 20;
    /** An answer up to this size is sent at once. */
    private static final int SMALL_BYTES = 4 << 20;
    private static final int KEY_VALUE_TAG = 2 << 3 | 2;
    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    private final LocalMember member;
    private final LongRanges ranges;
    private final RangeRequest request;
    private final ServerCallStreamObserver<RangeResponse> out;
    private final AnswerStream<RangeResponse> stream;
    private final AtomicBoolean over = new AtomicBoolean();
    private @Nullable ReadView view;
    private RangeRequest rest;
    private ByteString head = ByteString.EMPTY;
    private ByteString tail = ByteString.EMPTY;
    private long keyValueBytes;
    private long measuredKeys;
    private long sentKeys;
    private int bytes;
    /** Receives the requested part. Written before the request is passed to the thread of the long ranges. */
    private volatile Consumer<ByteString> partReceiver = part -> {};

    /** Must be called while the call starts. */
    RangeCall(LocalMember member, LongRanges ranges, RangeRequest request,
            ServerCallStreamObserver<RangeResponse> out) {
        this.member = member;
        this.ranges = ranges;
        this.request = request;
        this.rest = request;
        this.out = out;
        this.stream = new AnswerStream<>(ranges.answers(), out, RangeResponse.getDefaultInstance());
        out.setOnCancelHandler(this::over);
        out.setOnCloseHandler(this::over);
    }

    /** Whether the answer to {@code request} can be sent in parts, for the call that this thread serves. */
    static boolean isSupported(RangeRequest request) {
        return LongAnswers.arePossible() && !request.getRangeEnd().isEmpty()
                && !request.getCountOnly() && RangeReader.isInOrder(request);
    }

    /** Answers at once if the answer is small; otherwise passes the call to the long ranges. */
    void run() {
        try (ReadView now = member.store().view()) {
            RangePage page = RangeReader.page(now, request, request.getLimit(), SMALL_BYTES);
            boolean isWhole = !page.hasMore() || page.keyValues().size() == request.getLimit();
            if (isWhole) {
                out.onNext(RangeReader.response(page, count(now, page))
                        .setHeader(member.header(now.revision())).build());
                out.onCompleted();
            } else {
                ranges.admit(this);
            }
        } catch (RequestRejected rejected) {
            refuse(rejected.error());
        }
    }

    private long count(ReadView now, RangePage page) {
        List<KeyValue> told = page.keyValues();
        return page.hasMore()
                ? ranges.counts().count(now, request, told.size(), told.getLast().key())
                : told.size();
    }

    @Override
    public void refuse(EtcdError error) {
        out.onError(error.exception());
    }

    /* The first step measures the length of the answer. */
    @Override
    public boolean begin() {
        if (over.get()) {
            return false;
        }
        ReadView opened = member.store().view();
        view = opened;
        long revision = request.getRevision() > 0 ? request.getRevision() : opened.revision();
        rest = request.toBuilder().setRevision(revision).build();
        head = RangeResponse.newBuilder().setHeader(member.header(opened.revision())).build()
                .toByteString();
        ranges.execute(Unexpected.guarded(this::measure, out));
        return true;
    }

    private void measure() {
        ReadView open = view;
        if (open == null || over.get()) {
            return;
        }
        try {
            RangeSize size = RangeReader.measure(open, rest,
                    left(measuredKeys, MEASURED_KEYS_MAX), MEASURED_BYTES_MAX);
            keyValueBytes += size.count() + size.bytes(); // Each tag has one byte.
            measuredKeys += size.count();
            boolean isLast = !size.hasMore() || measuredKeys == request.getLimit();
            if (isLast) {
                measured(size.hasMore(), size.hasMore()
                        ? ranges.counts().count(open,
                                rest.toBuilder().setKey(request.getKey()).build(), measuredKeys,
                                size.last())
                        : measuredKeys);
            } else {
                goOnAfter(size.last());
                ranges.execute(Unexpected.guarded(this::measure, out));
            }
        } catch (RequestRejected rejected) {
            refuse(rejected.error());
        }
    }

    /** The number of keys to read next: at most {@code max}, and no more than the request's limit leaves after {@code before} keys. */
    private long left(long before, long max) {
        return request.getLimit() == 0 ? max : Math.min(max, request.getLimit() - before);
    }

    private void goOnAfter(ByteString key) {
        rest = rest.toBuilder().setKey(key.concat(ZERO)).build();
    }

    private void measured(boolean hasMore, long count) {
        tail = RangeResponse.newBuilder().setMore(hasMore).setCount(count).build().toByteString();
        long all = head.size() + keyValueBytes + tail.size();
        if (all > Integer.MAX_VALUE) {
            out.onError(Status.RESOURCE_EXHAUSTED.withDescription(
                    "trying to send message larger than max (" + all + " vs. "
                            + Integer.MAX_VALUE + ")")
                    .asRuntimeException());
            return;
        }
        bytes = (int) all;
        rest = rest.toBuilder().setKey(request.getKey()).build();
        stream.complete(this);
    }

    @Override
    public int bytes() {
        return bytes;
    }

    @Override
    public void next(Consumer<ByteString> part) {
        partReceiver = part;
        ranges.want(this);
    }

    @Override
    public void makePart() {
        ByteString made = ByteString.EMPTY;
        try {
            made = part();
        } finally {
            partReceiver.accept(made); // After a failure it is empty, so that the client sees an incomplete message.
        }
    }

    private ByteString part() {
        ReadView open = view;
        if (open == null) {
            return ByteString.EMPTY;
        }
        RangePage page = RangeReader.page(open, rest, left(sentKeys, Long.MAX_VALUE), PART_BYTES);
        ByteString before = sentKeys == 0 ? head : ByteString.EMPTY;
        sentKeys += page.keyValues().size();
        boolean isLast = sentKeys >= measuredKeys;
        ByteString after = isLast ? tail : ByteString.EMPTY;
        if (!isLast) {
            goOnAfter(page.keyValues().getLast().key());
        }
        return encoded(before, page.keyValues(), after);
    }

    private static ByteString encoded(ByteString before, List<KeyValue> kvs, ByteString after) {
        int size = before.size() + after.size();
        for (KeyValue kv : kvs) {
            size += fieldBytes(kv);
        }
        byte[] encoded = new byte[size];
        CodedOutputStream to = CodedOutputStream.newInstance(encoded);
        try {
            to.writeRawBytes(before);
            for (KeyValue kv : kvs) {
                to.writeUInt32NoTag(KEY_VALUE_TAG);
                to.writeUInt32NoTag(kv.encodedBytes());
                kv.writeTo(to);
            }
            to.writeRawBytes(after);
            to.checkNoSpaceLeft();
        } catch (IOException impossible) {
            throw new IllegalStateException("encoding into an array of the right size", impossible);
        }
        return UnsafeByteOperations.unsafeWrap(encoded);
    }

    private static int fieldBytes(KeyValue kv) {
        int length = kv.encodedBytes();
        return 1 + CodedOutputStream.computeUInt32SizeNoTag(length) + length;
    }

    private void over() {
        if (over.compareAndSet(false, true)) {
            ranges.end(this);
        }
    }

    @Override
    public void release() {
        ReadView open = view;
        if (open != null) {
            view = null;
            open.close();
        }
    }
}
