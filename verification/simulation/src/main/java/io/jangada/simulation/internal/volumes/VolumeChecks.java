// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.volumes;

import io.jangada.raftnode.RaftStatus;
import io.jangada.simulation.internal.hosts.Journal;
import io.jangada.simulation.internal.hosts.Machine;
import io.jangada.simulation.internal.hosts.SimCluster;
import io.jangada.simulation.internal.hosts.SimGroup;
import io.jangada.simulation.internal.hosts.SimMember;
import io.jangada.simulation.internal.kit.BrokenPromise;
import io.jangada.wal.disk.DiskFile;
import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The clients of a {@link VolumeRun}, and the outcomes that they expect. The group's {@link History} checks each of their results. */
record VolumeChecks(SimCluster cluster, List<MountingHost> hosts) {
    static final String SERVES_AGAIN = "a group serves on its volumes";
    private static final Duration TURN = Duration.ofMillis(250);
    /** In this time, connected hosts exchange reports, and store each other's runs. */
    private static final Duration REPORTED = Duration.ofMillis(1_500);

    /** Reads and writes at every member for about {@code span}. A member that must not serve is free to fail these calls. */
    void call(SimGroup group, Duration span) {
        for (long turn = 0; turn < span.dividedBy(TURN); turn++) {
            for (SimMember member : cluster.members(group)) {
                member.read();
                if (cluster.bed.chance.once(2)) {
                    member.write();
                }
            }
            cluster.bed.time.runFor(TURN);
        }
    }

    /** Waits until {@code group} has acknowledged a further write. */
    void serves(String promise, SimGroup group) {
        cluster.bed.await(promise,
                () -> cluster.leaders(group).toList().stream()
                        .anyMatch(leader -> cluster.bed.result(leader.write(group.nextCommand()))),
                () -> cluster.describe(group));
    }

    /** Starts all hosts, and waits until all vote and have all writes. Afterwards, each host remembers all others. */
    void becomesWhole(String promise, SimGroup group) {
        cluster.bed.chance.shuffled(hosts).forEach(host -> host.run(group));
        for (int round = 0; round < 2; round++) { // A slow peer may reveal a loss after a member has begun to vote.
            serves(promise, group);
            long count = group.history().seen().count();
            cluster.bed.await(promise,
                    () -> hosts.stream().allMatch(host -> host.machine.member(group)
                            .filter(member -> isVoter(member.status())
                                    && member.sum().get().count() >= count)
                            .isPresent()),
                    () -> cluster.describe(group));
            cluster.members(group).forEach(SimMember::read);
            cluster.bed.time.runFor(REPORTED);
        }
        hosts.forEach(host -> host.keepVolumes(group));
        cluster.bed.tell(group + " is whole");
    }

    private static boolean isVoter(RaftStatus status) {
        return status.votes() && status.confState().voters().contains(status.memberId());
    }

    /** The highest count of the group's commands in any database, snapshot or save of {@code host}, wherever that file lies. */
    long storedCount(MountingHost host, SimGroup group) throws IOException {
        Machine machine = host.machine;
        List<Journal.Sum> sums = new ArrayList<>(machine.workingCopies.values());
        machine.databases.values().forEach(saved -> sums.add(saved.sum()));
        MemoryDisk disk = machine.disk().copy();
        for (Path path : Volume.HOST.files(disk)) {
            try (DiskFile file = disk.open(path)) {
                ByteBuffer content = ByteBuffer.allocate((int) file.bytes());
                file.read(content, 0);
                for (int at = 0; at + 2 * Long.BYTES <= content.capacity(); at++) {
                    sums.add(
                            new Journal.Sum(content.getLong(at), content.getLong(at + Long.BYTES)));
                }
            }
        }
        return sums.stream().filter(group.history()::contains).mapToLong(Journal.Sum::count).max()
                .orElse(0);
    }

    /** Checks that {@code host} still has the {@code count} commands that its files had before it started. */
    void keepsData(MountingHost host, SimGroup group, long count) throws IOException {
        long left = storedCount(host, group);
        if (left < count) {
            throw new BrokenPromise("some file keeps each write", "the files of " + host.machine
                    + " had " + count + " commands, and now have " + left);
        }
    }
}
