// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.network.LoopbackHub;
import io.jangada.raft.model.Bytes;
import io.jangada.wal.WalConfig;
import io.jangada.wal.disk.Disk;
import io.jangada.wal.disk.MemoryDisk;
import io.jangada.wal.disk.Tear;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Members with sessions around a {@link LineFile}, in virtual time, on real disks or on disks in memory. */
final class DirectoryGroup implements AutoCloseable {
    static final int SNAPSHOT_COUNT = 50;

    final VirtualEventLoops loops = new VirtualEventLoops();
    final LoopbackHub hub = new LoopbackHub();
    final List<Peer> peers = new ArrayList<>();
    private final SplittableRandom random = new SplittableRandom(1);
    private final EventLoop wires = loops.loop("wires", thrown -> {
        throw new AssertionError(thrown);
    });
    private final Path home;
    private final Supplier<Disk> disks;

    DirectoryGroup(Path home, int count, Supplier<Disk> disks) throws IOException {
        this.home = home;
        this.disks = disks;
        while (peers.size() < count) {
            add(GroupStart.NEW);
        }
        for (Peer peer : peers) {
            peer.open().start();
        }
    }

    Peer add(GroupStart start) {
        peers.add(new Peer(peers.size() + 1L, start));
        return peers.getLast();
    }

    Peer leader() {
        await(() -> peers.stream().anyMatch(Peer::leads));
        return peers.stream().filter(Peer::leads).findFirst().orElseThrow();
    }

    void write(String line) {
        assertThat(result(propose(line))).isInstanceOf(ProposalResult.Applied.class);
    }

    CompletableFuture<ProposalResult<SessionAnswer<Integer>>> propose(String line) {
        return leader().node().propose(Bytes.utf8(line));
    }

    /** Returns a member that is cut off, and needs the leader's save for {@code line}. */
    Peer leaveBehind(String line) {
        Peer lagging = peers.get((int) leader().id % peers.size());
        pass(1);
        hub.isolate(lagging.id);
        write(line);
        pass(3);
        leader().save();
        return lagging;
    }

    void assertAllHave(String... lines) {
        hub.heal();
        await(() -> peers.stream().allMatch(peer -> peer.state.lines().size() >= lines.length));
        pass(3);
        for (Peer peer : peers) {
            assertThat(peer.state.lines()).containsExactly(lines);
            assertThat(peer.node().status().stopped()).isFalse();
        }
    }

    void pass(int seconds) {
        loops.runFor(Duration.ofSeconds(seconds));
    }

    void await(BooleanSupplier reached) {
        assertThat(loops.runUntil(reached, Duration.ofMinutes(3))).as("reached in time").isTrue();
    }

    <T> T result(CompletableFuture<T> future) {
        await(future::isDone);
        return future.join();
    }

    @Override
    public void close() {
        peers.forEach(Peer::stop);
    }

    /** A member, over all its restarts. */
    final class Peer implements EventLoops {
        final long id;
        final Disk disk = disks.get();
        final LineFile state;
        final List<Throwable> failures = new ArrayList<>();
        long clusterId = 7;
        GroupStart start;
        /** Each background task ends so much later. Unlike a wait inside a save, this can overlap on several members. */
        Duration delay = Duration.ZERO;
        private @Nullable RaftHost host;
        private @Nullable RaftNode<SessionAnswer<Integer>> node;

        Peer(long id, GroupStart start) {
            this.id = id;
            this.start = start;
            state = new LineFile(home.resolve("lines" + id));
        }

        Path directory() {
            return home.resolve(clusterId + "-" + id);
        }

        Peer open() throws IOException {
            host = RaftHost.builder(clusterId, id, directory()).disk(disk)
                    .wal(new WalConfig(1 << 16, 1 << 14, 1 << 15))
                    .network(hub.join(id, wires)).loops(this).random(random.split()).open();
            return this;
        }

        GroupConfig.Builder config(long group) {
            return GroupConfig
                    .builder(group, start,
                            peers.stream().map(peer -> new Member(peer.id, List.of())).toList())
                    .limits(Cluster.LIMITS).catchUpEntries(0).snapshotCount(SNAPSHOT_COUNT);
        }

        StateMachine<SessionAnswer<Integer>> machine() {
            return SessionStateMachineTest.machine(new DirectoryStateMachine<>(state),
                    SessionLimits.DEFAULT);
        }

        void start() throws IOException {
            node = host().start(config(1).build(), machine());
            node.addObserver(new RaftObserver() {
                @Override
                public void snapshotFailed(Throwable failure) {
                    failures.add(failure);
                }
            });
        }

        void stop() {
            result(host().closeAsync());
        }

        void restart() throws IOException {
            stop();
            open().start();
        }

        void crashAndStart(Tear tear) throws IOException {
            crash(tear);
            open().start();
        }

        void crash(Tear tear) {
            memory().crash();
            host().network().close();
            result(host().stop(1));
            loops.runFor(Duration.ofMillis(1));
            memory().restart(tear);
        }

        /** For a stopped member with a disk in memory. */
        void loseLog() throws IOException {
            Path log = directory().resolve("wal");
            for (String name : DataFiles.in(disk, log)) {
                memory().vanish(log.resolve(name));
            }
        }

        void save() {
            result(node().takeSnapshot());
        }

        List<Path> saves() throws IOException {
            Path root = directory().resolve("snap/0000000000000001.saves");
            return disk.listDirectories(root).stream().map(root::resolve).toList();
        }

        /** The explanations of the problems of one kind. */
        String problems(String kind) {
            return node().details().problems().stream().filter(one -> one.kind().equals(kind))
                    .map(GroupProblem::explanation).collect(Collectors.joining("\n"));
        }

        MemoryDisk memory() {
            return (MemoryDisk) disk;
        }

        RaftHost host() {
            return requireNonNull(host);
        }

        RaftNode<SessionAnswer<Integer>> node() {
            return requireNonNull(node);
        }

        boolean leads() {
            return node().status().isLeader();
        }

        @Override
        public EventLoop loop(String name, Consumer<Throwable> failed) {
            return loops.loop(name, failed);
        }

        @Override
        public Executor background() {
            return task -> wires.schedule(() -> loops.background().execute(task), delay.toNanos());
        }

        @Override
        public Clock clock() {
            return loops.clock();
        }
    }
}
