// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.network.LoopbackHub;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.sessions.SessionCommand;
import io.jangada.wal.WalConfig;
import io.jangada.wal.disk.Disk;
import io.jangada.wal.disk.MemoryDisk;
import io.jangada.wal.disk.Tear;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Three members with sessions around a {@link DiskJournal}, in virtual time. The group has applied the lines "a" and "b".
 * One member is cut off since "a", and needs a snapshot.
 */
final class DiskGroup {
    final VirtualEventLoops loops = new VirtualEventLoops();
    final LoopbackHub hub = new LoopbackHub();
    final Peer leader;
    final Peer lagging;
    final Session<Integer> session;
    final List<Peer> peers = List.of(new Peer(1), new Peer(2), new Peer(3));
    private final SplittableRandom random = new SplittableRandom(1);
    private final EventLoop wires = loops.loop("wires", thrown -> {
        throw new AssertionError(thrown);
    });

    DiskGroup() throws IOException {
        this(DiskJournal::new);
    }

    DiskGroup(Function<Disk, DiskJournal> journals) throws IOException {
        for (Peer peer : peers) {
            peer.journals = journals;
            peer.start();
        }
        await(() -> peers.stream().anyMatch(Peer::leads));
        leader = peers.stream().filter(Peer::leads).findFirst().orElseThrow();
        lagging = peers.get((int) leader.id % peers.size());
        session = ((SessionOpening.Opened<Integer>) result(Session.open(leader.node()))).session();
        result(leader.node().running().sessions()
                .proposeAsItIs(new SessionCommand.Call(session.id(), 1, 1, 0, Bytes.utf8("a"))));
        await(() -> lagging.journal.lines.size() == 1);
        result(lagging.node().takeSnapshot());
        hub.isolate(lagging.id);
        assertThat(callB(leader)).isEqualTo(new SessionAnswer.Answered<>(2));
        loops.runFor(Duration.ofSeconds(3));
        result(leader.node().takeSnapshot());
    }

    /** Proposes the session's second call, as a client does that has not seen its result. */
    SessionAnswer<Integer> callB(Peer through) {
        var call = new SessionCommand.Call(session.id(), 2, 2, 0, Bytes.utf8("b"));
        return ((ProposalResult.Applied<SessionAnswer<Integer>>) result(
                through.node().running().sessions().proposeAsItIs(call))).result();
    }

    /** Lets the lagging member catch up, and checks that it has the lines and the sessions. */
    void catchUp() {
        hub.heal();
        await(() -> lagging.journal.lines.size() == 2);
        loops.runFor(Duration.ofSeconds(3));
        assertThat(callB(lagging)).isEqualTo(new SessionAnswer.Answered<>(2));
        assertThat(lagging.journal.lines).containsExactly("a", "b");
    }

    void await(BooleanSupplier reached) {
        assertThat(loops.runUntil(reached, Cluster.LONG)).as("reached in time").isTrue();
    }

    <T> T result(CompletableFuture<T> future) {
        await(future::isDone);
        return future.join();
    }

    /** A member, over all its restarts. */
    final class Peer {
        final long id;
        final MemoryDisk disk = MemoryDisk.withWindowsRules();
        final CountedWrites written = new CountedWrites();
        Function<Disk, DiskJournal> journals = DiskJournal::new;
        DiskJournal journal = new DiskJournal(disk);
        private @Nullable RaftHost host;
        private @Nullable RaftNode<SessionAnswer<Integer>> node;

        Peer(long id) {
            this.id = id;
        }

        RaftHost open(long clusterId, Path directory) throws IOException {
            return RaftHost.builder(clusterId, id, directory).disk(written.around(disk))
                    .wal(new WalConfig(1 << 16, 1 << 14, 1 << 15)).network(hub.join(id, wires))
                    .loops(loops).random(random.split()).open();
        }

        void start() throws IOException {
            host = open(7, Path.of("/member"));
            journal = journals.apply(written.around(disk));
            List<Member> members = peers.stream().map(peer -> new Member(peer.id, List.of()))
                    .toList();
            node = host.start(
                    GroupConfig.builder(1, GroupStart.NEW, members).limits(Cluster.LIMITS)
                            .catchUpEntries(0).build(),
                    SessionStateMachineTest.machine(journal, SessionLimits.DEFAULT));
        }

        /** Ends the process. The caller restarts the disk. */
        void kill() {
            disk.crash();
            host().network().close();
            result(node().stop());
            loops.runFor(Duration.ofMillis(1));
        }

        void crashAndStart(Tear tear) throws IOException {
            kill();
            disk.restart(tear);
            start();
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

        boolean hasFileSets() throws IOException {
            return disk.listDirectories(Path.of("/member/snap")).stream()
                    .anyMatch(name -> name.endsWith(".files"));
        }
    }
}
