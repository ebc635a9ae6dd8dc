// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import java.time.Duration;
import java.time.temporal.ChronoUnit;

/** How recent the state must be that a read sees. */
public sealed interface Consistency {

    /** The read sees every write that completed before it began. Most reads need this. */
    Consistency LINEARIZABLE = new Linearizable();

    /**
     * The read sees every write that completed before it began (Raft thesis 6.4). This needs a
     * leader, which asks a quorum to confirm that it still leads. If the group is configured for
     * {@linkplain GroupConfig#readOnly leases}, the leader's lease usually replaces that round.
     */
    record Linearizable() implements Consistency {}

    /**
     * The read sees this member's own state, if that is recent enough. Usually this takes no
     * message to another member. Both bounds must hold. A member that has lost data refuses the read with {@code LAGGING}, until a leader
     * has replaced its state.
     *
     * <p>The lag is the age of the newest read that a leader has confirmed for this member: the
     * state has every write that was committed when that read began. Only this member's clock
     * measures it. So this member asks its leader at most twice in {@code maxLag}, and serves the
     * reads in between alone. (Heartbeats cannot replace these questions: they do not tell a
     * lagging follower about entries that it has not received.)
     *
     * @param minIndex the read sees the entry at this index, such as the caller's own write
     *     ({@link ProposalResult.Applied#id}); the read waits for it, up to the proposal timeout; 0
     *     for no bound
     * @param maxLag the greatest age of the state when the read begins; above 0
     */
    record Stale(long minIndex, Duration maxLag) implements Consistency {
        public Stale {
            if (minIndex < 0) {
                throw new IllegalArgumentException(
                        "minIndex is " + minIndex + ", must not be negative");
            }
            if (maxLag.isNegative() || maxLag.isZero()) {
                throw new IllegalArgumentException("maxLag is " + maxLag + ", must be positive");
            }
        }
    }

    /**
     * The read sees the entry {@code minIndex} and all entries before it. The state may have any
     * age.
     */
    static Consistency atLeast(long minIndex) {
        return new Stale(minIndex, ChronoUnit.FOREVER.getDuration());
    }

    /** The read sees every write that was committed {@code maxLag} ago. */
    static Consistency within(Duration maxLag) {
        return new Stale(0, maxLag);
    }
}
