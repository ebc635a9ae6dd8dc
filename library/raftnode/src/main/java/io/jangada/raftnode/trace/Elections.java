// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.trace;

import io.jangada.raftnode.Clock;
import io.jangada.raftnode.trace.internal.ElectionStep;
import java.util.ArrayDeque;
import java.util.List;

/** The last steps that this member took in elections. Belongs to the node loop. */
final class Elections {
    /** Several rounds of a group with seven members. */
    static final int KEPT_MAX = 128;

    private final Clock clock;
    private final ArrayDeque<ElectionStep> steps = new ArrayDeque<>(0);
    /** The term that this member has won, until it commits an entry or loses the leadership; otherwise 0. */
    private long wonTerm;
    /** The last index of the log. While {@link #wonTerm} is set, it stays at the first entry of that term. */
    private long index;

    Elections(Clock clock) {
        this.clock = clock;
    }

    void add(ElectionStep.Kind kind, long peer, long term) {
        if (steps.size() == KEPT_MAX) {
            steps.removeFirst();
        }
        steps.add(new ElectionStep(kind, peer, term, clock.nanos()));
    }

    void won(long term) {
        add(ElectionStep.Kind.LEADER, 0, term);
        wonTerm = term;
    }

    /** The core reports a leader's first entry before it reports the leader. */
    void appended(long last) {
        if (wonTerm == 0) {
            index = last;
        }
    }

    /** The log of {@code peer} is durable up to {@code last}. Peer 0 is this member. */
    void stored(long peer, long last) {
        if (wonTerm != 0 && last >= index) {
            addOnce(peer == 0 ? ElectionStep.Kind.FORCED : ElectionStep.Kind.ACKNOWLEDGED, peer);
        }
    }

    private void addOnce(ElectionStep.Kind kind, long peer) {
        if (steps.stream().noneMatch(
                step -> step.kind() == kind && step.peer() == peer && step.term() == wonTerm)) {
            add(kind, peer, wonTerm);
        }
    }

    void becameFollower() {
        wonTerm = 0;
    }

    void committed() {
        if (wonTerm != 0) {
            add(ElectionStep.Kind.FIRST_COMMIT, 0, wonTerm);
            wonTerm = 0;
        }
    }

    /** Oldest first. */
    List<ElectionStep> steps() {
        return List.copyOf(steps);
    }
}
