// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.chart;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.server.internal.health.MemberView;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A cluster without messages: a majority of connected voters elects a leader and commits at once. The other members catch up later. */
final class SimulatedCluster {
    final String id;
    /** The members' IDs, by ordinal. */
    final Map<Integer, Long> members = new TreeMap<>();
    private final BitSet learners = new BitSet();
    private final BitSet removed = new BitSet();
    private final Collection<SimulatedPod> pods;
    private long nextId;
    private long committed;
    private @Nullable Data leader;

    /** A member's data directory. */
    final class Data {
        private final int memberId;
        /** A member that joins votes only once it has the log. */
        private boolean mayVote;
        private long index;
        private String knownLeader = "";
        private List<Long> knownMembers = List.copyOf(members.values());

        private Data(int ordinal) {
            memberId = requireNonNull(members.get(ordinal)).intValue();
        }

        SimulatedCluster cluster() {
            return SimulatedCluster.this;
        }

        boolean isRemoved() {
            return removed.get(memberId);
        }

        boolean votes() {
            return mayVote && !isRemoved() && !learners.get(memberId);
        }

        boolean hasEntries() {
            return index > 0;
        }

        boolean isReady() {
            return votes() && hasEntries() && serves();
        }

        boolean knowsLeader() {
            return leader != null && knownLeader.equals(Long.toString(leader.memberId));
        }

        void follow() {
            if (!isRemoved() && serves()) {
                copyLog();
                learners.clear(memberId);
            }
        }

        private void copyLog() {
            mayVote = true;
            index = committed;
            knownLeader = Long.toString(requireNonNull(leader).memberId);
            knownMembers = List.copyOf(members.values());
        }

        MemberView view(String name) {
            return new MemberView(name, Long.toString(memberId), id, "plain",
                    serves() ? knownLeader : "",
                    knownMembers.stream().map(String::valueOf).toList(),
                    hasEntries() ? 2 : 1, index);
        }
    }

    /** {@code pods} is a live view of the release's pods. */
    SimulatedCluster(String id, int founderCount, Collection<SimulatedPod> pods) {
        this.id = id;
        this.pods = pods;
        IntStream.range(0, founderCount).forEach(ordinal -> members.put(ordinal, nextId++));
    }

    Data found(int ordinal) {
        Data data = new Data(ordinal);
        data.mayVote = true;
        return data;
    }

    Data join(int ordinal) {
        return new Data(ordinal);
    }

    /** The members notice a lost leader or quorum only at the next write. */
    boolean serves() {
        return leader != null;
    }

    /** Elects a leader if necessary. Returns whether the cluster has acknowledged the write. */
    boolean maybeWrite() {
        List<Data> voters = voters();
        if (voters.size() < quorum()) {
            leader = null;
            return false;
        }
        if (leader == null || !voters.contains(leader)) {
            leader = Collections.max(voters, Comparator.comparingLong(data -> data.index));
            assertThat(leader.index).as("acknowledged writes in the new leader's log")
                    .isEqualTo(committed);
        }
        committed++;
        leader.copyLog();
        voters.subList(0, quorum()).forEach(Data::copyLog);
        return true;
    }

    /** Declines like {@code --strict-reconfig-check}. */
    void maybeAdd(int ordinal) {
        boolean keepsQuorum = members.size() == 1 || connected().size() > (members.size() + 1) / 2;
        if (keepsQuorum && !members.containsKey(ordinal) && maybeWrite()) {
            learners.set((int) nextId);
            members.put(ordinal, nextId++);
            voters().forEach(Data::copyLog);
        }
    }

    /** Declines like {@code --strict-reconfig-check}. */
    void maybeRemove(long memberId) {
        boolean keepsQuorum = connected().stream().noneMatch(data -> data.memberId == memberId)
                || connected().size() - 1 > (members.size() - 1) / 2;
        if (keepsQuorum && maybeWrite()) {
            learners.clear((int) memberId);
            removed.set((int) memberId);
            members.values().remove(memberId);
            voters().forEach(Data::copyLog);
        }
    }

    private List<Data> voters() {
        List<Data> voters = connected();
        voters.removeIf(data -> !data.votes());
        return voters;
    }

    private List<Data> connected() {
        List<Data> connected = new ArrayList<>();
        for (SimulatedPod pod : pods) {
            pod.member().filter(data -> equals(data.cluster())).ifPresent(connected::add);
        }
        return connected;
    }

    private int quorum() {
        return (members.size() - learners.cardinality()) / 2 + 1;
    }
}
