// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.turns;

import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.scheduler.Lane;
import io.jangada.server.internal.scheduler.Turn;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A call's turn on a reader thread. Belongs to that thread once its work runs. */
public final class ReaderTurn {
    private final ScheduledCall<?> call;
    private Lane lane;
    private @Nullable Turn turn;
    private boolean hasWaited;

    private ReaderTurn(ScheduledCall<?> call, Lane lane) {
        this.call = call;
        this.lane = lane;
    }

    /** Runs {@code work} on a reader thread when the call has a turn in {@code lane}. The work does not run if the call is over by then. */
    public static void ask(ScheduledCall<?> call, Lane lane, Consumer<ReaderTurn> work) {
        ReaderTurn reader = new ReaderTurn(call, lane);
        Runnable guarded = call.guarded(() -> work.accept(reader));
        call.ticket().ask(lane, 1, reader::afterWait, given -> reader.begin(given, guarded));
    }

    /** Stands for the thread of a read that needs no reader, since it finds a single key in memory. */
    public static ReaderTurn none(ScheduledCall<?> call) {
        return new ReaderTurn(call, Lane.SHORT_READS);
    }

    private void afterWait(Runnable task) {
        hasWaited = true;
        threads().execute(task);
    }

    private void begin(Turn given, Runnable work) {
        turn = given;
        if (hasWaited) {
            run(work);
            return;
        }
        try {
            threads().execute(() -> run(work));
        } catch (RejectedExecutionException _) {
            end();
            call.ticket().countRefusal(lane);
            call.fail(EtcdError.TOO_MANY_REQUESTS);
        }
    }

    private Executor threads() {
        return isLong() ? call.member().readers() : call.member().shortReaders();
    }

    private void run(Runnable work) {
        try {
            if (!call.isOver()) {
                work.run();
            }
        } finally {
            end();
        }
    }

    public boolean isLong() {
        return lane == Lane.LONG_READS;
    }

    /**
     * Continues as a long read on the same thread. The pool has a spare thread for the next short read.
     *
     * @throws NoTurn if all turns for long reads are taken
     */
    public void becomeLong() {
        if (isLong()) {
            return;
        }
        Turn taken = call.ticket().maybeTake(Lane.LONG_READS, 1);
        if (taken == null) {
            throw new NoTurn(Lane.LONG_READS, 1);
        }
        end();
        turn = taken;
        lane = Lane.LONG_READS;
    }

    /** Keeps the turn until the call's loop has run its current tasks. So the readers cannot bury that loop's short calls in work. */
    public void endOnLoop() {
        try {
            call.loop().execute(Objects.requireNonNull(turn)::end);
            turn = null;
        } catch (RejectedExecutionException _) {
            end();
        }
    }

    private void end() {
        if (turn != null) {
            turn.end();
            turn = null;
        }
    }
}
