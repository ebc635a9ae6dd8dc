// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.StorageAppend;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryType;
import io.jangada.raft.model.HardState;
import io.jangada.raft.model.Message;
import io.jangada.raft.model.Snapshot;
import io.jangada.raftnode.host.SharedLimits;
import io.jangada.raftnode.snapshots.SnapshotSlots;
import io.jangada.raftnode.storage.FairScheduler;
import io.jangada.raftnode.storage.WalClient;
import io.jangada.raftnode.storage.WalWriter;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Many groups of a host lag at once, and share its limits. */
final class LaggingGroupsTest {
    private static final int GROUPS = 6;
    private static final String LARGE = "x".repeat(16_000);

    /** All groups of member 1, then those of member 2, and so on. */
    private final List<Cluster.Running> replicas = new ArrayList<>();
    private final List<Cluster.Running> led = new ArrayList<>();

    @Test
    void aBusyApplyLoopGetsNoMoreEntriesThanItsLimit() throws IOException {
        Cluster cluster = start(1);
        FairScheduler.Flow other = SharedLimits.scheduler(led.get(0).node().running())
                .newFlow();
        other.addApplying(FairScheduler.APPLYING_BYTES_MAX);

        List<CompletableFuture<ProposalResult<Integer>>> results = led.stream()
                .map(one -> one.node().propose(Journal.line("line"))).toList();
        cluster.loops.runFor(Duration.ofSeconds(1));

        assertThat(led).allMatch(one -> one.journal().lines().isEmpty());
        other.leave();
        cluster.loops.runFor(Duration.ofMillis(1));
        assertThat(results).allMatch(
                result -> result.isDone() && result.join() instanceof ProposalResult.Applied);
        assertThat(led).allMatch(one -> one.journal().lines().size() == 1);
    }

    @Test
    void entriesCountUntilTheyAreAppliedOrTheirGroupFails() throws IOException {
        Cluster cluster = start(1);
        FairScheduler.Flow other = SharedLimits.scheduler(led.get(0).node().running())
                .newFlow();
        other.addApplying(FairScheduler.APPLYING_BYTES_MAX - 1);
        List<Boolean> hadRoom = new ArrayList<>();
        led.get(0).journal().whenNextApplied(() -> hadRoom.add(other.mayApply()));
        led.get(1).journal().whenNextApplied(() -> {
            throw new IllegalStateException("a bug in this group");
        });

        led.forEach(one -> cluster.result(one.node().propose(Journal.line("line"))));

        assertThat(hadRoom).containsExactly(false);
        assertThat(led.get(1).node().status().stopped()).isTrue();
        assertThat(led.getLast().journal().lines()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void groupsPassOnTheOnlyFreeSlotForSnapshots(boolean isPersistent) throws IOException {
        Cluster cluster = new Cluster(1, group -> group.snapshotCount(3).catchUpEntries(1));
        RaftHost host = cluster.open(1);
        for (int group = 1; group <= GROUPS; group++) {
            led.add(cluster.startGroup(host, group, GroupStart.NEW,
                    isPersistent ? new Journal().keepState() : new Journal()));
        }
        SnapshotSlots slots = SharedLimits.snapshotSlots(led.get(0).node().running());
        LongStream.rangeClosed(101, 104).forEach(other -> slots.take(other, () -> {}));
        for (int i = 0; i < 5; i++) {
            led.forEach(one -> cluster.result(one.node().propose(Journal.line("line"))));
        }
        cluster.loops.runFor(Duration.ofSeconds(1));
        assertThat(led).allMatch(one -> one.node().status().firstIndex() <= 2);

        slots.release(101);
        cluster.loops.runFor(Duration.ofSeconds(1));

        assertThat(led).allMatch(one -> one.node().status().firstIndex() > 2);
    }

    @Tag("slow")
    @Test
    void groupsTakeTurnsAtACongestedLinkAndTheOtherPeerDoesNotWait() throws IOException {
        Cluster cluster = start(3);
        List<Cluster.Running> far = replicas.subList(2 * GROUPS, 3 * GROUPS);
        int[] room = {0};
        cluster.peers(1).congested = peer -> peer == 3 && room[0] <= 0;
        cluster.overhears = message -> {
            if (message instanceof Message.AppendRequest append && append.to() == 3) {
                room[0] -= append.entries().isEmpty() ? 0 : 1;
            }
        };
        int lines = 80; // More than the memory holds.
        for (int i = 0; i < lines; i++) {
            led.forEach(one -> assertThat(cluster.result(one.node().propose(Journal.line(LARGE))))
                    .isInstanceOf(ProposalResult.Applied.class));
        }
        assertThat(far).allMatch(one -> one.journal().lines().isEmpty());

        for (int turn = 0; turn < GROUPS; turn++) {
            room[0] = 1;
            cluster.await(() -> room[0] <= 0, "an append");
            cluster.loops.runFor(Duration.ofMillis(200));
        }

        assertThat(far).allMatch(one -> !one.journal().lines().isEmpty());
        assertThat(far).allMatch(one -> one.journal().lines().size() < lines);
        room[0] = Integer.MAX_VALUE;
        cluster.await(() -> far.stream().allMatch(one -> one.journal().lines().size() == lines),
                "all groups have caught up");
    }

    @Test
    void aHostWhoseDiskIsFarBehindTakesNoEntriesForAnyGroup() throws IOException {
        Cluster cluster = start(3);
        cluster.succeed(led.get(0).node().propose(Journal.line(LARGE)));
        cluster.loops.runFor(Duration.ofSeconds(1));
        RaftNode<Integer> follower = cluster.node(2);
        WalWriter writer = follower.running().host().writer();
        assertThat(writer.waitingBytes()).isZero();
        RaftStatus now = follower.status();
        Entry entry = new Entry(now.term(), now.last().index() + 1, EntryType.NORMAL,
                Bytes.wrap(new byte[1 << 20]));
        Function<List<Entry>, Boolean> takes = entries -> follower.running().gate().receive(
                new Message.AppendRequest(1, 2, now.term(), now.last(), entries, now.commit()));
        assertThat(takes.apply(List.of(entry))).isTrue();

        // No loop runs any more, so the log does not see this append.
        writer.submit(new Other(), new StorageAppend(HardState.EMPTY,
                Collections.nCopies(257, entry), Snapshot.EMPTY, List.of(), null));

        assertThat(takes.apply(List.of(entry))).isFalse();
        assertThat(takes.apply(List.of())).isTrue();
    }

    /** Another group of the same log. */
    private static final class Other implements WalClient {
        @Override
        public long group() {
            return GROUPS + 1;
        }

        @Override
        public void buffered(StorageAppend append) {}

        @Override
        public void written(List<StorageAppend> appends) {}

        @Override
        public void diskFull(boolean full) {}

        @Override
        public void holdsLog(long index) {}

        @Override
        public void unreadable() {}

        @Override
        public void failed(Exception failure) {}
    }

    /** Starts all groups on {@code size} members. Member 1 leads them. */
    private Cluster start(int size) throws IOException {
        Cluster cluster = new Cluster(size,
                group -> group.limits(Cluster.LIMITS.withLogBytesMax(1 << 20)));
        for (long id = 1; id <= size; id++) {
            replicas.add(cluster.start(id, GroupStart.NEW, new Journal().keepState()));
            for (int group = 2; group <= GROUPS; group++) {
                replicas.add(cluster.startGroup(cluster.running(id).host(), group, GroupStart.NEW,
                        new Journal().keepState()));
            }
        }
        led.addAll(replicas.subList(0, GROUPS));
        cluster.loops.runFor(Duration.ofSeconds(3));
        led.forEach(one -> cluster.result(one.node().transferLeadership(1)));
        cluster.loops.runFor(Duration.ofSeconds(1));
        assertThat(led).allMatch(one -> one.node().status().isLeader());
        return cluster;
    }
}
