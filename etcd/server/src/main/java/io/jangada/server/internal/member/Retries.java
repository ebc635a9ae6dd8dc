// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.member;

import io.jangada.raft.DropReason;
import io.jangada.raftnode.Clock;
import io.jangada.raftnode.EventLoop;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.member.LocalMember.Answer;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Lets refused proposals wait for a leader that takes them. A refused proposal will never be committed, so another attempt is safe. A proposal with an
 * unknown outcome must not come here (law 11). Thread-safe.
 */
final class Retries {
    private static final int WAITING_MAX = 65_536;
    private static final long RETRY_NANOS = Duration.ofMillis(20).toNanos();

    private final EventLoop loop;
    private final Clock clock;
    /** The time after a request's arrival during which the member tries again. */
    private final long patienceNanos;
    private final AtomicInteger waiting = new AtomicInteger();

    Retries(ServerConfig config, EventLoop loop, Clock clock) {
        this.loop = loop;
        this.clock = clock;
        // The group counts time in ticks, so its own timeout may come one tick early.
        this.patienceNanos = config.requestTimeout().toNanos()
                - Duration.ofMillis(config.heartbeatIntervalMillis()).toNanos();
    }

    /**
     * Reserves a place for a refused proposal that arrived at {@code begunNanos}. The caller must then call {@link #schedule}. If the
     * proposal may not wait, this method fails {@code answer} and returns false.
     */
    boolean maybeReserve(DropReason reason, Answer answer, long begunNanos) {
        boolean waits = reason == DropReason.NO_LEADER || reason == DropReason.LEADER_CHANGED
                || reason == DropReason.TRANSFER_IN_PROGRESS
                || reason == DropReason.UNCOMMITTED_LIMIT;
        if (!waits) {
            answer.failed(GroupErrors.refused(reason));
        } else if (clock.nanos() - begunNanos >= patienceNanos) {
            answer.failed(EtcdError.NEVER_PROPOSED);
        } else if (waiting.incrementAndGet() > WAITING_MAX) {
            waiting.decrementAndGet();
            answer.failed(EtcdError.TOO_MANY_REQUESTS);
        } else {
            return true;
        }
        return false;
    }

    /** Runs {@code attempt} after a pause. It receives {@code answer}, limited to the rest of the request's time. */
    void schedule(Answer answer, long begunNanos, Consumer<Answer> attempt) {
        Answer once = InTime.of(answer, loop, begunNanos + patienceNanos - clock.nanos());
        loop.schedule(() -> {
            waiting.decrementAndGet();
            attempt.accept(once);
        }, RETRY_NANOS);
    }
}
