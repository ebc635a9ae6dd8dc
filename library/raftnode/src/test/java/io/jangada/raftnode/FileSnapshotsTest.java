// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raftnode.SnapshotProgress.Step;
import io.jangada.wal.SnapshotStore;
import io.jangada.wal.disk.DiskCall;
import io.jangada.wal.disk.DiskError;
import io.jangada.wal.disk.DiskFault;
import io.jangada.wal.disk.DiskFaults;
import io.jangada.wal.disk.DiskFullException;
import io.jangada.wal.disk.MemoryDisk;
import io.jangada.wal.disk.Tear;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member catches up by a snapshot that is a set of files. */
class FileSnapshotsTest {
    private static final long BULK_BYTES = DiskJournal.BULK.size();
    /** The state's small file, the manifest and the addresses. */
    private static final long REST_BYTES_MAX = 1_000;

    @Test
    void theSenderWritesNoCopyAndTheReceiverWritesEachByteOnce() throws IOException {
        DiskGroup group = new DiskGroup();
        group.peers.forEach(peer -> peer.written.bytes = 0);
        group.lagging.disk.faults((call, path) -> {
            assertThat(call == DiskCall.READ && path.startsWith("/member/snap")).isFalse();
            return Optional.empty();
        });

        group.catchUp();

        assertThat(group.lagging.journal.restores).containsExactly("files");
        assertThat(group.leader.written.bytes).isLessThan(REST_BYTES_MAX);
        assertThat(group.lagging.written.bytes).isBetween(BULK_BYTES, BULK_BYTES + REST_BYTES_MAX);
        assertThat(group.leader.hasFileSets()).isFalse();
        assertThat(group.lagging.hasFileSets()).isFalse();
    }

    @Test
    void aLinkThatBreaksAfterEachPartCostsNoByteTwice() throws IOException {
        DiskGroup group = new DiskGroup();
        group.lagging.written.bytes = 0;
        int breakCount = 0;
        while (group.lagging.written.bytes < BULK_BYTES && breakCount < 10) {
            sendOnePart(group);
            breakCount++;
        }

        group.catchUp();

        assertThat(breakCount).isEqualTo(5);
        assertThat(group.lagging.written.bytes).isLessThan(BULK_BYTES + REST_BYTES_MAX);
    }

    @Tag("thorough")
    @Test
    void bothEndsDeleteATransferThatNeverContinues() throws IOException {
        DiskGroup group = new DiskGroup();
        sendOnePart(group);
        group.loops.runFor(Duration.ofMinutes(9));
        assertThat(group.leader.hasFileSets()).isTrue();
        assertThat(group.lagging.hasFileSets()).isTrue();

        group.loops.runFor(Duration.ofMinutes(12));

        assertThat(group.leader.hasFileSets()).isFalse();
        assertThat(group.lagging.hasFileSets()).isFalse();
        group.catchUp();
    }

    @Test
    void aStopDeletesAnUnfinishedTransfer() throws IOException {
        DiskGroup group = new DiskGroup();
        sendOnePart(group);

        for (DiskGroup.Peer peer : List.of(group.leader, group.lagging)) {
            group.result(peer.node().stop());
            group.loops.runFor(Duration.ofMillis(1));
            assertThat(peer.hasFileSets()).isFalse();
        }
    }

    @Test
    void aStartAndADiscardDeleteWhatACrashHasLeft() throws IOException {
        DiskGroup group = new DiskGroup();
        sendOnePart(group);

        group.leader.crashAndStart(Tear.KEEP_ALL);
        assertThat(group.leader.hasFileSets()).isFalse();

        group.lagging.kill();
        group.lagging.disk.restart(Tear.KEEP_ALL);
        assertThat(group.lagging.hasFileSets()).isTrue();
        group.lagging.open(7, Path.of("/member")).discard(1);
        assertThat(group.lagging.hasFileSets()).isFalse();
    }

    @Test
    void aFileThatChangesIsNeverRestored() throws IOException {
        List<Path> made = new ArrayList<>();
        DiskGroup group = new DiskGroup(disk -> new DiskJournal(disk) {
            @Override
            AppliedState checkpoint(Path directory) throws IOException {
                made.add(directory);
                return super.checkpoint(directory);
            }
        });
        sendOnePart(group);
        group.leader.disk.flipBit(made.get(0).resolve("bulk"), BULK_BYTES - 1, 0);
        group.leader.disk.delete(DiskJournal.DIRECTORY.resolve("bulk")); // Its next flush is intact.

        group.catchUp();

        assertThat(made).hasSize(2);
        assertThat(group.lagging.journal.restores).containsExactly("files");
        assertThat(group.lagging.hasFileSets()).isFalse();
    }

    @Test
    void aReceiverWithoutFileSnapshotsGetsAStream() throws IOException {
        DiskGroup group = new DiskGroup();
        group.lagging.journals = disk -> {
            DiskJournal older = new DiskJournal(disk);
            older.takesFiles = false;
            return older;
        };
        group.lagging.crashAndStart(Tear.LOSE_ALL);

        group.catchUp();

        assertThat(group.lagging.journal.restores).containsExactly("stream");
        assertThat(group.leader.hasFileSets()).isFalse();
    }

    @Test
    void aReceiverWithoutHardLinksGetsAStream() throws IOException {
        DiskGroup group = new DiskGroup();
        group.lagging.disk.faults((call, path) -> call == DiskCall.CREATE && path.endsWith("link")
                ? Optional.of(new DiskFault(DiskError.EPERM, DiskFault.Done.NOTHING))
                : Optional.empty());

        group.catchUp();

        assertThat(group.lagging.journal.restores).containsExactly("stream");
    }

    @Test
    void theFilesMayHaveALaterStateThanTheSnapshot() throws IOException {
        AtomicReference<Runnable> meanwhile = new AtomicReference<>(() -> {});
        DiskGroup group = new DiskGroup(disk -> new DiskJournal(disk) {
            @Override
            AppliedState checkpoint(Path directory) throws IOException {
                requireNonNull(meanwhile.get()).run();
                return super.checkpoint(directory);
            }
        });
        long before = group.leader.journal.at.index();
        meanwhile.set(() -> group.callB(group.leader));

        group.catchUp();

        assertThat(new DiskJournal(group.lagging.disk).recover().index()).isEqualTo(before + 1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"two words", "folder/file"})
    void filesThatCannotBeSentFailTheSnapshotButNotTheGroup(String name) throws IOException {
        DiskGroup group = new DiskGroup(disk -> new DiskJournal(disk) {
            @Override
            AppliedState checkpoint(Path directory) throws IOException {
                disk.create(directory.resolve(name)).close();
                return at;
            }
        });

        assertThat(awaitFailure(group)).hasMessageContaining(Path.of(name).getName(0).toString());
        assertThat(group.leader.hasFileSets()).isFalse();
        assertThat(group.leader.leads()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"snapshot", "writeFiles"})
    void anyExceptionFailsTheSnapshotButNotTheGroup(String method) throws IOException {
        Set<String> failing = new HashSet<>();
        Consumer<String> call = name -> {
            if (failing.remove(name)) {
                throw new IllegalStateException(name);
            }
        };
        DiskGroup group = new DiskGroup(disk -> new DiskJournal(disk) {
            @Override
            public StateSnapshot snapshot() {
                call.accept("snapshot");
                return super.snapshot();
            }

            @Override
            AppliedState checkpoint(Path directory) throws IOException {
                call.accept("writeFiles");
                return super.checkpoint(directory);
            }
        });
        failing.add(method);

        assertThat(awaitFailure(group)).hasMessage(method);

        group.catchUp();
        assertThat(group.leader.leads()).isTrue();
    }

    @Test
    void theSenderLeavesRoomForItsLog() throws IOException {
        DiskGroup group = new DiskGroup();
        group.leader.disk.capacityBytes(SnapshotStore.LOG_RESERVE_BYTES);

        assertThat(awaitFailure(group)).isInstanceOf(DiskFullException.class);

        group.leader.disk.capacityBytes(Long.MAX_VALUE);
        group.catchUp();
    }

    @Test
    void eachStepReportsItsProgress() throws IOException {
        DiskGroup group = new DiskGroup();
        List<SnapshotProgress> seen = new ArrayList<>();
        for (DiskGroup.Peer peer : group.peers) {
            peer.disk.faults((_, _) -> {
                seen.addAll(peer.node().snapshotProgress());
                return Optional.empty();
            });
        }
        long index = group.leader.journal.at.index();

        group.catchUp();

        assertThat(seen.stream().map(SnapshotProgress::step).distinct()).contains(
                Step.PERSISTING, Step.WRITING, Step.CHECKSUMMING, Step.SENDING, Step.RECEIVING,
                Step.RESTORING);
        Map.of(Step.CHECKSUMMING, 0L, Step.SENDING, group.lagging.id, Step.RECEIVING,
                group.leader.id).forEach((step, peer) -> {
                    List<SnapshotProgress> own = seen.stream().filter(one -> one.step() == step)
                            .toList();
                    assertThat(own.stream().map(SnapshotProgress::doneBytes).distinct().toList())
                            .isSorted().hasSizeGreaterThan(4);
                    assertThat(own.getLast().totalBytes().orElseThrow()).isBetween(BULK_BYTES,
                            BULK_BYTES + REST_BYTES_MAX);
                    assertThat(own).allMatch(one -> one.peer() == peer && one.index() == index);
                });
        assertThat(group.peers).allMatch(peer -> peer.node().snapshotProgress().isEmpty());
    }

    @Test
    void anExportHasTheStateAndTheSessions() throws IOException {
        DiskGroup group = new DiskGroup();
        Path file = Path.of("/backups/export");
        group.result(group.leader.node().export(file));
        group.peers.forEach(peer -> group.result(peer.host().closeAsync()));

        DiskJournal journal = new DiskJournal(new MemoryDisk());
        group.leader.open(8, Path.of("/new")).startFrom(file,
                GroupConfig
                        .builder(1, GroupStart.NEW, List.of(new Member(group.leader.id, List.of())))
                        .limits(Cluster.LIMITS).build(),
                SessionStateMachineTest.machine(journal, SessionLimits.DEFAULT));

        assertThat(journal.lines).containsExactly("a", "b");
        assertThat(journal.rows).isNotEmpty().isEqualTo(group.leader.journal.rows);
    }

    private static void sendOnePart(DiskGroup group) {
        group.lagging.disk.faults((call, path) -> {
            if (call == DiskCall.WRITE && path.endsWith("bulk")) {
                group.hub.isolate(group.lagging.id);
            }
            return Optional.empty();
        });
        group.hub.heal();
        group.await(() -> group.hub.isCut(group.leader.id, group.lagging.id));
        group.loops.runFor(Duration.ofMillis(1));
        group.lagging.disk.faults(DiskFaults.NONE);
    }

    private static Throwable awaitFailure(DiskGroup group) {
        CompletableFuture<Throwable> failed = new CompletableFuture<>();
        group.leader.node().addObserver(new RaftObserver() {
            @Override
            public void snapshotFailed(Throwable failure) {
                failed.complete(failure);
            }
        });
        group.hub.heal();
        return group.result(failed);
    }
}
