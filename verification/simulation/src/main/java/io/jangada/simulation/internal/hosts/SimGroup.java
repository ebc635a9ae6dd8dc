// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.hosts;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupLimits;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.Member;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * What the operator of a run knows of a group: its founders, its settings and its valid {@link History}. A run adds its own plans in a
 * subclass.
 */
public class SimGroup {
    /** The library's default, for runs whose calls should outlast a fault. */
    public static final Duration DEFAULT_PROPOSAL_TIMEOUT = Duration.ofSeconds(7);
    /** Short, because idle virtual time takes most of the CPU time of a run. */
    private static final Duration PROPOSAL_TIMEOUT = Duration.ofSeconds(2);

    /** Where a group's {@link Journal} outlives a crash. */
    public enum Storage {
        /** Only in the host's snapshots. */
        MEMORY,
        /** In a database, together with its position in the log. A crash loses all that the host has not had persisted. */
        DATABASE,
        /** In a database that stores each command at once. */
        SYNCED_DATABASE,
        /** In the files of a {@link JournalDirectory}. */
        DIRECTORY;

        public boolean hasPosition() {
            return this == DATABASE || this == SYNCED_DATABASE;
        }
    }

    /**
     * What all members of a group have in common.
     *
     * @param openingMillisMax the longest time that a state machine takes in {@code recover}
     * @param tuning changes the configuration at each start
     */
    public record Settings(Storage storage, int openingMillisMax,
            UnaryOperator<GroupConfig.Builder> tuning) {
        public static Settings inMemory(UnaryOperator<GroupConfig.Builder> tuning) {
            return new Settings(Storage.MEMORY, 0, tuning);
        }
    }

    public final long number;
    public final List<Long> founders;
    public final Settings settings;
    private final SimCluster cluster;
    /** By host, the history that it still has, although a recovery has given that history up. */
    private final Map<Long, History> outdated = new TreeMap<>();
    private History valid;

    public SimGroup(SimCluster cluster, long number, int generation, Collection<Long> founders,
            Settings settings) {
        this.cluster = cluster;
        this.number = number;
        this.founders = List.copyOf(founders);
        this.settings = settings;
        valid = new History(cluster, config(GroupStart.NEW, founders), generation);
    }

    public final GroupConfig config(GroupStart how, Collection<Long> members) {
        return configOf(how, members.stream().map(cluster.links::member).toList());
    }

    /** Like {@link #config}, for members whose addresses may be wrong. */
    public final GroupConfig configOf(GroupStart how, List<Member> members) {
        return settings.tuning()
                .apply(GroupConfig.builder(number, how, members).proposalTimeout(PROPOSAL_TIMEOUT)
                        .limits(GroupLimits.DEFAULT
                                .withProposalBytesMax(SimCluster.COMMAND_BYTES_MAX)))
                .build();
    }

    /** Each result of {@link #nextCommand} begins with this text. */
    public final String commandPrefix() {
        return " g" + number + "w";
    }

    public final Bytes nextCommand() {
        return Bytes.utf8(commandPrefix() + cluster.nextCommandNumber());
    }

    /** The history that the operator wants to keep. */
    public final History history() {
        return valid;
    }

    final History historyOn(long host) {
        return outdated.getOrDefault(host, valid);
    }

    /** The hosts that still have a history which a recovery has given up. */
    public final Set<Long> outdated() {
        return outdated.keySet();
    }

    /**
     * Begins a new history on {@code survivor}. The hosts in {@code others} keep theirs, and may even serve it: the operator has chosen this
     * split brain. Each history must keep Raft's invariants by itself.
     */
    public final void recovered(long survivor, Collection<Long> others, int generation) {
        others.forEach(host -> outdated.putIfAbsent(host, valid));
        outdated.remove(survivor);
        valid = new History(cluster, config(GroupStart.NEW, founders), generation);
    }

    @Override
    public String toString() {
        return valid.toString();
    }
}
