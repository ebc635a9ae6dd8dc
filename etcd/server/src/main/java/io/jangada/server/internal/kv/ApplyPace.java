// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.kv;

import io.jangada.raftnode.Consistency;
import io.jangada.raftnode.ReadResult;
import io.jangada.server.internal.member.LocalMember;
import io.jangada.server.internal.scheduler.Ticket;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Lets waiting writes in as fast as the member applies them, however long a commit takes (ADR 32). A new write's turn counts the work of
 * applying it. That work has had its time after a short step, unless committed entries still wait for the state machine. From then on, the
 * turn counts only the write's bytes and scans. Thread-safe.
 */
final class ApplyPace {
    /** A fast machine applies a full lane in about this time. Without a pause, a whole flood would be proposed before its first commit. */
    private static final long STEP_NANOS = Duration.ofMillis(2).toNanos();

    private final LocalMember member;
    private final AtomicBoolean isStepping = new AtomicBoolean();

    ApplyPace(LocalMember member) {
        this.member = member;
    }

    /** Begins a step, because a write may be waiting. */
    void step(Ticket ticket) {
        if (isStepping.compareAndSet(false, true)) {
            member.loop().schedule(() -> shrinkOnceApplied(ticket), STEP_NANOS);
        }
    }

    private void shrinkOnceApplied(Ticket ticket) {
        var _ = member.node().read(Consistency.atLeast(member.status().commit()))
                .whenComplete((result, _) -> {
                    isStepping.set(false);
                    if (result instanceof ReadResult.Ready) {
                        ticket.shrinkWrites();
                    }
                });
    }
}
