// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.operator;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.internal.GroupInternals;
import io.jangada.raftnode.status.internal.MemberProblem;
import io.jangada.simulation.internal.check.LogSpace;
import io.jangada.simulation.internal.hosts.SimCluster;
import io.jangada.simulation.internal.kit.BrokenPromise;
import io.jangada.simulation.internal.kit.MemberFiles;
import io.jangada.wal.Wal;
import io.jangada.wal.WalConfig;
import io.jangada.wal.WalIdentity;
import io.jangada.wal.WalRecovery;
import io.jangada.wal.disk.DiskFile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/**
 * The promises that an {@link OperatedCluster} keeps while its faults last. The simulator's own knowledge of the faults decides who is
 * healthy.
 */
record OperatorChecks(OperatedCluster cluster) {
    /** A stalled leader hands over after 5 s, and a write that it has taken ends after 7 s. Both may happen again with the next leader. */
    private static final Duration SERVES_WITHIN = Duration.ofSeconds(30);
    private static final Duration RETRY = Duration.ofMillis(250);

    /** Whether a majority of the voters can store entries. A member with a blocked apply thread still does that. */
    boolean hasMajority(OperatedGroup group) {
        return group.membership().isMajority(id -> cluster.host(id).node(group).isPresent()
                && (cluster.host(id).works()
                        || cluster.host(id).state() == OperatedHost.State.APPLY_BLOCKED));
    }

    /** Checks a group that had a majority before {@code call}. */
    void keepsMajority(OperatedGroup group, String call) {
        if (!hasMajority(group)) {
            throw new BrokenPromise("no call takes a majority",
                    call + " has left " + describe(group));
        }
    }

    /** Writes at the leader of {@code group} until that succeeds, as long as a majority is healthy. Returns whether it has succeeded. */
    boolean serves(OperatedGroup group, Bytes command) {
        long endNanos = cluster.bed.nanos() + SERVES_WITHIN.toNanos();
        while (group.membership().isMajority(id -> isHealthy(cluster.host(id), group))) {
            if (cluster.sim.leaders(group).findFirst()
                    .filter(leader -> cluster.bed.result(leader.write(command),
                            "a write to " + group))
                    .isPresent()) {
                return true;
            }
            if (cluster.bed.nanos() > endNanos) {
                throw new BrokenPromise("a healthy majority serves", "no write within "
                        + SERVES_WITHIN.toSeconds() + " s in " + describe(group));
            }
            cluster.bed.time.runFor(RETRY);
        }
        return false;
    }

    /* A host that has lost its disk may need each other member to learn that a group is new. */
    private boolean isHealthy(OperatedHost host, OperatedGroup group) {
        return host.works() && host.node(group)
                .filter(node -> !host.wasWiped()
                        || GroupInternals.of(node).facts(MemberProblem.LostData.class).findAny()
                                .isEmpty()
                        || group.hosts.stream().allMatch(id -> cluster.host(id).works()))
                .isPresent();
    }

    /** Checks the bound of {@code SpacePlanner}. A group cannot release unapplied entries, nor any while it is stopped. */
    void logKeepsItsBound(OperatedHost host) throws IOException {
        long bytes = 0;
        long lastBytes = 0;
        for (String name : host.machine.disk().list(MemberFiles.LOG).stream().sorted().toList()) {
            if (LogSpace.isSegment(Path.of(name))) {
                try (DiskFile file = host.machine.disk().open(MemberFiles.LOG.resolve(name))) {
                    bytes += lastBytes;
                    lastBytes = file.bytes();
                }
            }
        }
        long excessBytes = bytes - OperatedHost.LOG_BYTES_MAX - 4 * SimCluster.SEGMENT_BYTES;
        if (excessBytes > 0 && excessBytes > 4 * keptBytes(host)) {
            throw new BrokenPromise("the log keeps its bound",
                    "host " + host.id + " has " + bytes + " bytes of closed segments, and "
                            + keptBytes(host)
                            + " bytes of entries that no snapshot frees");
        }
    }

    private long keptBytes(OperatedHost host) throws IOException {
        long bytes = 0;
        for (WalRecovery.Group stored : Wal.read(host.machine.disk().copy(), MemberFiles.LOG,
                WalConfig.DEFAULT, new WalIdentity(SimCluster.ID, host.id))) {
            long applied = cluster.groups().stream()
                    .filter(group -> group.number == stored.group() && host.works())
                    .flatMap(group -> host.node(group).stream())
                    .mapToLong(node -> node.status().applied()).sum();
            bytes += stored.entries().stream().filter(entry -> entry.index() > applied)
                    .mapToLong(entry -> LogSpace.RECORD_BYTES + entry.data().size()).sum();
        }
        return bytes;
    }

    String describe(OperatedGroup group) {
        return cluster.sim.describe(group) + "; the hosts are "
                + cluster.hosts().stream().map(OperatedHost::state).toList();
    }
}
