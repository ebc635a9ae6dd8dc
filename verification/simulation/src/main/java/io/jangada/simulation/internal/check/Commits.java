// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.check;

import io.jangada.raft.model.ConfState;
import io.jangada.simulation.internal.kit.BrokenPromise;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Checks that a quorum elects each leader, and that a quorum has each entry that a leader calls
 * committed. The quorum must have acknowledged the entry in the leader's term. The entry must be of
 * that term, or precede one that is (Raft thesis 3.4, 3.6.2, 4.3). Members apply a change of
 * membership at different times. So the leader may use one of a few configurations, and a quorum of
 * any of them is enough. If no state machine reports the configurations, only {@link Quorums} checks a group.
 */
public final class Commits {
    private static final int CONFIGURATIONS_MAX = 6;

    private static final int OPEN_MAX = 10;

    private record Log(long member, long term) {}

    /**
     * Records that {@code leader} declared {@code index} committed when only the members in
     * {@code have} had acknowledged it.
     */
    private record Claim(long leader, long term, long index, Set<Long> have) {}

    private final TreeMap<Long, ConfState> configurations = new TreeMap<>();
    private final Map<Log, Long> acknowledged = new HashMap<>();
    /** For each term, the first entry of that term that its leader has sent. */
    private final TreeMap<Long, Long> firsts = new TreeMap<>();
    private final Map<Long, Long> leaders = new HashMap<>();
    private final List<Claim> open = new ArrayList<>();
    private long covered = 1;

    /** Adds the configuration that takes effect at {@code index}. */
    public void configuration(long index, ConfState confState) {
        if (configurations.isEmpty()) {
            covered = index; // The cluster's log starts at this index.
        }
        configurations.put(index, confState);
        open.removeIf(claim -> index <= claim.index() && isQuorum(confState, claim.have()));
    }

    /**
     * Called when all configurations are known. Throws if an open claim has a quorum in none of
     * them.
     */
    public void settle() {
        if (!open.isEmpty()) {
            throw new BrokenPromise("committed by a quorum", open.getFirst() + ", in none of "
                    + configurations);
        }
    }

    /**
     * Records that {@code member} acknowledged the log up to {@code index} to the leader of
     * {@code term}.
     */
    public void acknowledged(long member, long term, long index) {
        acknowledged.merge(new Log(member, term), index, Math::max);
    }

    /** Records that the leader of {@code term} has an entry of its own term at {@code index}. */
    public void own(long term, long index) {
        firsts.merge(term, index, Math::min);
    }

    /**
     * Checks the claim by the leader of {@code term} that {@code index} is committed. The entry may
     * have been committed in an earlier term.
     *
     * @return the term in which the quorum needed the leader's own log, which must therefore be
     *     durable up to {@code index}; 0 if there is no such term
     */
    public long committed(long leader, long term, long index) {
        if (index <= covered || configurations.isEmpty()) {
            return 0;
        }
        covered = index;
        if (possible(index).stream().anyMatch(conf -> isQuorum(conf, Set.of(leader)))) {
            // A single voter sends no appends, so nobody has seen the terms of its entries.
            return term;
        }
        for (Map.Entry<Long, Long> first : firsts.headMap(term, true).descendingMap().entrySet()) {
            long one = first.getKey();
            // A heartbeat names at most the last index that its recipient has, even if more is
            // committed.
            long last = Math.max(first.getValue(), index);
            if (isCovered(leader, one, last, false)) {
                return 0;
            }
            if (isCovered(leader, one, last, true)) {
                return one;
            }
            // The leader of that term counted itself, and may have told its commit index only in an election.
            if (isCovered(leaders.getOrDefault(one, leader), one, last, true)) {
                return 0;
            }
        }
        // The Raft core uses a new configuration slightly before the state machine reports it to
        // this check.
        Set<Long> have = new HashSet<>(Set.of(leader));
        acknowledged.forEach((log, acknowledgedTo) -> {
            if (log.term() == term && acknowledgedTo >= index) {
                have.add(log.member());
            }
        });
        open.add(new Claim(leader, term, index, have));
        if (open.size() > OPEN_MAX) {
            settle();
        }
        return 0;
    }

    /**
     * Checks that the members that voted for {@code winner}, including the winner, form a quorum of
     * a possible configuration.
     */
    public void elected(long winner, long term, Set<Long> voted) {
        leaders.put(term, winner);
        if (!configurations.isEmpty()
                && possible(Long.MAX_VALUE).stream().noneMatch(conf -> isQuorum(conf, voted))) {
            throw new BrokenPromise("elected by a quorum",
                    "member " + winner + " leads in term " + term
                            + " by the votes of " + voted + ", in none of "
                            + possible(Long.MAX_VALUE));
        }
    }

    private List<ConfState> possible(long index) {
        return configurations.headMap(index, true).descendingMap().values().stream()
                .limit(CONFIGURATIONS_MAX).toList();
    }

    private boolean isCovered(long leader, long term, long index, boolean withLeader) {
        for (ConfState conf : possible(index)) {
            Set<Long> have = new HashSet<>(conf.voters());
            have.addAll(conf.votersOutgoing());
            have.removeIf(voter -> voter == leader
                    ? !withLeader
                    : acknowledged.getOrDefault(new Log(voter, term), 0L) < index);
            if (isQuorum(conf, have)) {
                return true;
            }
        }
        return false;
    }

    static boolean isQuorum(ConfState conf, Set<Long> members) {
        return isMajority(conf.voters(), members)
                && (!conf.isJoint() || isMajority(conf.votersOutgoing(), members));
    }

    private static boolean isMajority(List<Long> voters, Set<Long> members) {
        int count = 0;
        for (Long voter : voters) {
            if (members.contains(voter)) {
                count++;
            }
        }
        return count > voters.size() / 2;
    }
}
