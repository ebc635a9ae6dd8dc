// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static java.util.Objects.requireNonNull;

import io.jangada.network.HostPort;
import io.jangada.raft.RaftConfig;
import io.jangada.raft.ReadOnlyMode;
import io.jangada.raft.model.EntryId;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The configuration of a group on this member. Immutable.
 *
 * @param group the number of the group on its host; the same on all members
 * @param start what to do if the disk has no data of the group
 * @param members the initial members; a member that joins may name only itself. Each appears
 *     once, and this member must be among them
 * @param tick the unit of time; the heartbeat interval is {@code heartbeatTicks} times this
 * @param electionTimeoutTicks the least number of ticks without a leader before a member
 *     campaigns; at most {@link RaftConfig#ELECTION_TIMEOUT_TICKS_MAX}
 * @param heartbeatTicks the number of ticks between heartbeats
 * @param snapshotCount the number of applied entries between two snapshots of the local state;
 *     a large log causes one earlier (see {@link GroupLimits})
 * @param catchUpEntries the number of entries to keep behind a snapshot, for followers that lag
 *     a little. From the default on, a leader also keeps on its disk what other followers need: see
 *     {@link RaftHostBuilder#logDiskBytesMax}
 * @param proposalTimeout the time after which an open proposal or read gets an answer
 * @param preVote whether a member asks the others before it raises its term to campaign (Raft
 *     thesis 9.6)
 * @param earlyElection whether the first election after a start may begin before the election
 *     timeout has passed
 * @param readOnly how a leader makes sure that it still leads before it answers a linearizable
 *     read; the same on all members. With LEASE, members that have heard their leader do not vote
 *     for an election timeout. They measure it by their own clocks, whose rates may differ by a
 *     fifth
 * @param limits the limits of the group
 * @param skippedEntries the entries that the state machine does not get, because it cannot apply
 *     them; the same on all members, at most {@link #SKIPPED_ENTRIES_MAX}
 */
public record GroupConfig(long group, GroupStart start, List<Member> members, Duration tick,
        int electionTimeoutTicks, int heartbeatTicks, long snapshotCount, long catchUpEntries,
        Duration proposalTimeout, boolean preVote, boolean earlyElection,
        ReadOnlyMode readOnly, GroupLimits limits, Set<EntryId> skippedEntries) {

    /** The most entries that a group can skip. */
    public static final int SKIPPED_ENTRIES_MAX = 16;

    public GroupConfig {
        members = List.copyOf(requireNonNull(members, "members"));
        skippedEntries = Set.copyOf(requireNonNull(skippedEntries, "skippedEntries"));
        require(skippedEntries.size() <= SKIPPED_ENTRIES_MAX, "the size of skippedEntries",
                skippedEntries.size(), "at most " + SKIPPED_ENTRIES_MAX);
        requireNonNull(start, "start");
        require(tick.compareTo(Duration.ofMillis(1)) >= 0, "tick (in nanoseconds)", tick.toNanos(),
                "at least 1 ms");
        require(heartbeatTicks >= 1, "heartbeatTicks", heartbeatTicks, "at least 1");
        require(electionTimeoutTicks > heartbeatTicks, "electionTimeoutTicks",
                electionTimeoutTicks, "greater than heartbeatTicks, which is " + heartbeatTicks);
        require(electionTimeoutTicks <= RaftConfig.ELECTION_TIMEOUT_TICKS_MAX,
                "electionTimeoutTicks", electionTimeoutTicks,
                "at most " + RaftConfig.ELECTION_TIMEOUT_TICKS_MAX);
        require(snapshotCount >= 1, "snapshotCount", snapshotCount, "at least 1");
        require(catchUpEntries >= 0, "catchUpEntries", catchUpEntries, "at least 0");
        require(proposalTimeout.compareTo(tick) >= 0, "proposalTimeout (in nanoseconds)",
                proposalTimeout.toNanos(), "at least one tick");
        require(!members.isEmpty(), "the size of members", 0,
                "at least 1: list this member in GroupConfig.members");
        for (Member member : members) {
            long id = member.id();
            long times = members.stream().filter(one -> one.id() == id).count();
            if (times > 1) {
                throw new IllegalArgumentException("member " + Long.toHexString(id) + " appears "
                        + times + " times in GroupConfig.members: list each member once");
            }
        }
        if (start == GroupStart.NEW) {
            checkAddresses(members);
        }
    }

    /* A member that joins may replace one that is dead, at the same address. */
    private static void checkAddresses(List<Member> members) {
        Map<HostPort, Long> taken = new HashMap<>();
        for (Member member : members) {
            for (HostPort address : Set.copyOf(member.addresses())) {
                Long other = taken.put(address, member.id());
                if (other != null) {
                    throw new IllegalArgumentException("members " + Long.toHexString(other)
                            + " and "
                            + Long.toHexString(member.id()) + " have the same address " + address
                            + ": give each member its own");
                }
            }
        }
    }

    private static void require(boolean holds, String name, long value, String bound) {
        if (!holds) {
            throw new IllegalArgumentException(name + " is " + value + ", must be " + bound);
        }
    }

    /** A builder with etcd's defaults: ticks of 100 ms, elections after 1 to 2 s. */
    public static Builder builder(long group, GroupStart start, List<Member> members) {
        return new Builder(group, start, members);
    }

    /** Builds a {@link GroupConfig} from the defaults. Not thread-safe. */
    public static final class Builder {
        private final long group;
        private final GroupStart start;
        private final List<Member> members;
        private Duration tick = Duration.ofMillis(100);
        private int electionTimeoutTicks = 10;
        private int heartbeatTicks = 1;
        private long snapshotCount = 100_000;
        private long catchUpEntries = 5_000;
        private Duration proposalTimeout = Duration.ofSeconds(7);
        private boolean preVote = true;
        private boolean earlyElection = true;
        private ReadOnlyMode readOnly = ReadOnlyMode.SAFE;
        private GroupLimits limits = GroupLimits.DEFAULT;
        private Set<EntryId> skippedEntries = Set.of();

        private Builder(long group, GroupStart start, List<Member> members) {
            this.group = group;
            this.start = requireNonNull(start, "start");
            this.members = List.copyOf(requireNonNull(members, "members"));
        }

        /** Default: 100 ms; at least 1 ms. */
        public Builder tick(Duration value) {
            tick = requireNonNull(value, "tick");
            return this;
        }

        /** Default: 10; greater than {@code heartbeatTicks}, and at most 1,048,576. */
        public Builder electionTimeoutTicks(int value) {
            electionTimeoutTicks = value;
            return this;
        }

        /** Default: 1; at least 1. */
        public Builder heartbeatTicks(int value) {
            heartbeatTicks = value;
            return this;
        }

        /** Default: 100,000; at least 1. */
        public Builder snapshotCount(long value) {
            snapshotCount = value;
            return this;
        }

        /** Default: 5,000. */
        public Builder catchUpEntries(long value) {
            catchUpEntries = value;
            return this;
        }

        /** Default: 7 s, which is etcd's: 5 s and two election timeouts of 1 s. At least one tick. */
        public Builder proposalTimeout(Duration value) {
            proposalTimeout = requireNonNull(value, "proposalTimeout");
            return this;
        }

        /** Default: true. */
        public Builder preVote(boolean value) {
            preVote = value;
            return this;
        }

        /** Default: true. */
        public Builder earlyElection(boolean value) {
            earlyElection = value;
            return this;
        }

        /** Default: {@link ReadOnlyMode#SAFE}, which asks a quorum for each round of reads. */
        public Builder readOnly(ReadOnlyMode value) {
            readOnly = requireNonNull(value, "readOnly");
            return this;
        }

        /** Default: {@link GroupLimits#DEFAULT}. */
        public Builder limits(GroupLimits value) {
            limits = requireNonNull(value, "limits");
            return this;
        }

        /**
         * Leaves out entries that the state machine cannot apply. The log names them when a group stops. Give all members the same set, and
         * keep it until each has made a snapshot that covers these entries. Members whose states differ because of this option stop or log an
         * error. Default: none.
         */
        public Builder skippedEntries(Set<EntryId> value) {
            skippedEntries = requireNonNull(value, "skippedEntries");
            return this;
        }

        /**
         * Returns the configuration.
         *
         * @throws IllegalArgumentException if a value is out of bounds; the message has the
         *     value and the bound
         */
        public GroupConfig build() {
            return new GroupConfig(group, start, members, tick, electionTimeoutTicks,
                    heartbeatTicks, snapshotCount, catchUpEntries, proposalTimeout, preVote,
                    earlyElection, readOnly, limits, skippedEntries);
        }
    }
}
