// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.jangada.mvcc.ReadView;
import io.jangada.server.answer.LongAnswer;
import io.jangada.server.answer.internal.AnswerStream;
import io.jangada.server.apply.Allowance;
import io.jangada.server.apply.RequestRejected;
import io.jangada.server.error.EtcdError;
import io.jangada.server.member.LocalMember;
import java.util.Objects;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A read whose answer is more than one range in the order of keys, such as a sorted range or a transaction. A small answer is sent at once.
 * A larger one is first planned, and then read and sent part by part, all from one view of the store. {@link #run} and the planning run on
 * a reader thread, the rest on the thread of {@link LongRanges}.
 */
final class PlannedCall<T extends Message> implements LongCall, LongAnswer {
    /** An answer that needs no more memory is sent at once. */
    private static final long SMALL_BYTES = 32 << 20;

    private final LocalMember member;
    private final LongRanges ranges;
    private final ServerCallStreamObserver<T> out;
    private final AnswerStream<T> stream;
    private final AtomicBoolean over = new AtomicBoolean();
    /** Written before the call is passed to the thread of the long ranges. */
    private volatile @Nullable Read<T> read;
    private @Nullable Plan plan;
    /** Written before the answer is sent. */
    private int bytes;
    /** Receives the requested part. Written before the request is passed to the thread of the long ranges. */
    private volatile Consumer<ByteString> partReceiver = part -> {};

    /**
     * A read that can give its answer in two ways. Both throw a {@link RequestRejected} if the answer exceeds the allowance, or the request
     * is invalid.
     */
    interface Read<T> {
        /** The whole answer in memory. */
        T whole(ReadView view, Allowance allowance);

        /** The answer in pieces, which are mostly read later. */
        Pieces pieces(ReadView view, Allowance allowance);

        /** The error that the client gets if {@code error} prevents the answer. */
        default EtcdError refusal(EtcdError error) {
            return error;
        }
    }

    private record Plan(ReadView view, Pieces pieces, long heldBytes) {}

    /** Must be called while the call starts. */
    PlannedCall(LocalMember member, LongRanges ranges, ServerCallStreamObserver<T> out, T empty) {
        this.member = member;
        this.ranges = ranges;
        this.out = out;
        this.stream = new AnswerStream<>(ranges.answers(), out, empty);
        out.setOnCancelHandler(this::over);
        out.setOnCloseHandler(this::over);
    }

    /** The memory on {@code member} up to which an answer is sent at once. */
    static long smallBytesMax(LocalMember member) {
        return Math.min(SMALL_BYTES, member.config().limits().responseBytesMax());
    }

    /** Answers at once if the answer is small; otherwise passes the call to the long ranges. */
    void run(Read<T> asked) {
        try (ReadView now = member.store().view()) {
            out.onNext(asked.whole(now,
                    new Allowance(smallBytesMax(member), EtcdError.REQUEST_TOO_LARGE)));
            out.onCompleted();
        } catch (RequestRejected rejected) {
            if (rejected.error() == EtcdError.REQUEST_TOO_LARGE) {
                runLong(asked);
            } else {
                out.onError(rejected.error().exception());
            }
        }
    }

    /** Passes the call to the long ranges. */
    void runLong(Read<T> asked) {
        read = asked;
        ranges.admit(this);
    }

    @Override
    public void refuse(EtcdError error) {
        Read<T> asked = read;
        out.onError((asked == null ? error : asked.refusal(error)).exception());
    }

    @Override
    public boolean begin() {
        if (over.get()) {
            return false;
        }
        try {
            member.readers().execute(Unexpected.guarded(this::plan, out));
            return true;
        } catch (RejectedExecutionException full) {
            refuse(EtcdError.TOO_MANY_REQUESTS);
            return false;
        }
    }

    private void plan() {
        Allowance allowance = new Allowance(
                member.config().limits().responseBytesMax() - ranges.plannedBytes(),
                EtcdError.TOO_MANY_REQUESTS);
        Read<T> asked = Objects.requireNonNull(read);
        ReadView view = member.store().view();
        try {
            Plan made = new Plan(view, asked.pieces(view, allowance), allowance.takenBytes());
            ranges.execute(Unexpected.guarded(() -> planned(made), out));
        } catch (RequestRejected rejected) {
            view.close();
            refuse(rejected.error());
        } catch (RuntimeException unexpected) {
            view.close();
            throw unexpected;
        }
    }

    private void planned(Plan made) {
        if (over.get()) {
            made.view().close();
            return;
        }
        plan = made;
        ranges.planned(made.heldBytes());
        if (made.pieces().bytes() > Integer.MAX_VALUE) {
            out.onError(Status.RESOURCE_EXHAUSTED.withDescription(
                    "trying to send message larger than max (" + made.pieces().bytes() + " vs. "
                            + Integer.MAX_VALUE + ")")
                    .asRuntimeException());
            return;
        }
        bytes = (int) made.pieces().bytes();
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
            Plan open = plan;
            if (open != null) {
                made = open.pieces().next(open.view(), RangeCall.PART_BYTES);
            }
        } finally {
            partReceiver.accept(made); // After a failure it is empty, so that the client sees an incomplete message.
        }
    }

    private void over() {
        if (over.compareAndSet(false, true) && read != null) {
            ranges.end(this);
        }
    }

    @Override
    public void release() {
        Plan open = plan;
        if (open != null) {
            plan = null;
            open.view().close();
            ranges.planned(-open.heldBytes());
        }
    }
}
