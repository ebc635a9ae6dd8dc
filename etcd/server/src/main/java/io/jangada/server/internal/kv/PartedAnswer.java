// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.kv;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.Status;
import io.jangada.mvcc.ReadView;
import io.jangada.server.internal.apply.Allowance;
import io.jangada.server.internal.apply.RequestRejected;
import io.jangada.server.internal.call.LongAnswer;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.scheduler.Lane;
import io.jangada.server.internal.turns.NoTurn;
import io.jangada.server.internal.turns.ReaderTurn;
import io.jangada.server.internal.turns.ResponseMemory;
import io.jangada.server.internal.turns.ScheduledCall;
import java.util.Objects;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A response that the member plans, and then reads and sends part by part, all from one view (ADR 10). It keeps one turn for memory from
 * its plan to its end, which covers its largest part. So a response that has begun waits only for a reader thread and for its client.
 *
 * <p>The plan is a long read. Each part is a short read, because among the long reads it would wait for a whole scan every time.
 * The turn has at least 64 KiB, which limits how many views can be open at once.
 *
 * <p>Its steps run on the readers, one at a time. Any thread may release it: a lock keeps the view open during a step.
 */
final class PartedAnswer<T extends Message> implements LongAnswer {

    private final Consumer<PartedAnswer<?>> ended;
    private final ScheduledCall<T> call;
    private final LongRead read;
    private final ResponseMemory memory;
    private final T empty;
    private final ReentrantLock lock = new ReentrantLock();
    private @Nullable ReadView view;
    private LongRead.@Nullable Plan plan;
    private Pieces pieces = new Pieces();
    /** Written by the thread that ends the call; read by the steps. */
    private volatile boolean isReleased;

    PartedAnswer(Consumer<PartedAnswer<?>> ended, ScheduledCall<T> call, LongRead read,
            ResponseMemory memory, T empty) {
        this.ended = ended;
        this.call = call;
        this.read = read;
        this.memory = memory;
        this.empty = empty;
    }

    /** The turn for a response whose pieces hold {@code heldBytes}. Its minimum bounds the number of open views. */
    static long turnBytes(long heldBytes) {
        return Math.max(heldBytes, Pieces.PART_BYTES);
    }

    /** Plans and sends the response, as soon as it has the memory. Does not block. */
    void begin() {
        call.context().whenOver(this::release);
        long bytes = turnBytes(ResponseMemory.FIRST_BYTES);
        if (memory.maybeCover(bytes)) {
            open();
        } else {
            memory.await(bytes, this::open);
        }
    }

    private void open() {
        step(() -> view = call.member().store().view());
        planNext();
    }

    private void planNext() {
        ReaderTurn.ask(call, Lane.LONG_READS, _ -> {
            try {
                step(this::plan);
            } catch (NoTurn missing) {
                step(this::closeView);
                memory.await(2 * missing.amount(), this::open);
            } catch (RequestRejected rejected) {
                release();
                call.fail(rejected.error());
            }
        });
    }

    private void plan() {
        if (plan == null) {
            plan = read.plan(Objects.requireNonNull(view), new Allowance(
                    call.member().config().limits().responseBytesMax(), EtcdError.TOO_MANY_REQUESTS,
                    memory::growTo));
        }
        plan.step().ifPresentOrElse(this::send, this::planNext);
    }

    private void send(Pieces planned) {
        if (planned.bytes() > Integer.MAX_VALUE) {
            call.out().onError(Status.RESOURCE_EXHAUSTED.withDescription(
                    "trying to send message larger than max (" + planned.bytes() + " vs. "
                            + Integer.MAX_VALUE + ")")
                    .asRuntimeException());
            return;
        }
        memory.keep(turnBytes(planned.heldBytes()));
        pieces = planned;
        // The front door sees an empty message, and may still refuse it.
        Objects.requireNonNull(call.context().transport()).replaceMessage(this);
        call.out().onNext(empty);
        call.out().onCompleted();
    }

    @Override
    public int bytes() {
        return (int) pieces.bytes();
    }

    @Override
    public void next(Consumer<ByteString> part) {
        // The call has its status already. After a failure the part is empty, so that the client sees an incomplete message.
        ReaderTurn.ask(call.failingWith(_ -> part.accept(ByteString.EMPTY)), Lane.SHORT_READS,
                reader -> {
                    step(() -> part.accept(pieces.next(Objects.requireNonNull(view))));
                    reader.endOnLoop();
                });
    }

    private void step(Runnable work) {
        lock.lock();
        try {
            if (!isReleased) {
                work.run();
            }
        } finally {
            lock.unlock();
            if (isReleased) {
                release();
            }
        }
    }

    /** Closes the view: now, or at the end of the step that runs. Does not block. */
    void release() {
        isReleased = true;
        if (lock.tryLock()) {
            try {
                closeView();
            } finally {
                lock.unlock();
            }
            ended.accept(this);
        }
    }

    private void closeView() {
        plan = null;
        if (view != null) {
            view.close();
            view = null;
        }
    }
}
