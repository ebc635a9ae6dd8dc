// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.protocol.internal;

import io.jangada.raft.model.ConfState;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

/** The members of a group after some entry or snapshot. A member that joins has none until its first snapshot. Immutable. */
public record AppliedMembership(ConfState confState, Electorate electorate) {
    /** The membership {@code confState}, which the group has at {@code index}. */
    public static AppliedMembership of(long index, ConfState confState) {
        Set<Long> voters = new TreeSet<>(confState.voters());
        voters.addAll(confState.votersOutgoing());
        return new AppliedMembership(confState, new Electorate(index, voters));
    }

    /** All members of {@code confState}, in a new sorted set. */
    public static Set<Long> ids(ConfState confState) {
        Set<Long> ids = new TreeSet<>(confState.voters());
        ids.addAll(confState.learners());
        ids.addAll(confState.votersOutgoing());
        ids.addAll(confState.learnersNext());
        return ids;
    }

    public long index() {
        return electorate.index();
    }

    public boolean isKnown() {
        return !confState.voters().isEmpty();
    }

    /** Whether the members are known, and {@code member} is not among them. */
    public boolean lacks(long member) {
        return isKnown() && !ids(confState).contains(member);
    }

    /** Whether the voters that pass {@code test} are a majority; in a joint configuration, of both halves. */
    public boolean isMajority(LongPredicate test) {
        return Stream.of(confState.voters(), confState.votersOutgoing())
                .allMatch(voters -> voters.isEmpty()
                        || voters.stream().filter(test::test).count() > voters.size() / 2);
    }
}
