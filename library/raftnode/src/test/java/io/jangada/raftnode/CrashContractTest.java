// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.jangada.raftnode.storage.SetAside;
import io.jangada.wal.SnapshotStore;
import io.jangada.wal.disk.MemoryDisk;
import io.jangada.wal.disk.Tear;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The promises of {@link StateMachine} are enough: a machine that keeps only those loses nothing in a crash, and applies no call twice. */
class CrashContractTest {
    private static final Path MARKS = Path.of("/member/snap/0000000000000001.saves");

    @Test
    void initializeApplyAndApplyConfChangeNeedNotBeDurable() throws IOException {
        DiskGroup group = new DiskGroup();
        DiskGroup.Peer third = group.peers.get((int) group.lagging.id % 3);
        assertThat(
                group.result(group.leader.node().membership().addLearner(new Member(4, List.of()))))
                .isInstanceOf(ChangeResult.Done.class);
        group.await(() -> third.journal.at.confState().learners().contains(4L));
        AppliedState before = third.journal.at;

        third.crashAndStart(Tear.LOSE_ALL);

        assertThat(third.journal.at.index()).as("initialized again").isEqualTo(1);
        group.catchUp();
        assertThat(third.journal.at.confState()).isEqualTo(before.confState());
        assertThat(third.journal.lines).containsExactly("a", "b");
        assertThat(third.journal.restores).isEmpty();
    }

    @Test
    void aCallIsAppliedOnceOverACrashOfAllMembers() throws IOException {
        DiskGroup group = new DiskGroup();
        group.catchUp();

        group.peers.forEach(DiskGroup.Peer::kill);
        for (DiskGroup.Peer peer : group.peers) {
            peer.disk.restart(Tear.LOSE_ALL);
            peer.start();
        }

        group.catchUp();
        assertThat(group.peers).allMatch(peer -> peer.journal.lines.equals(List.of("a", "b")));
    }

    @Test
    void aMachineThatLosesAPersistedStateNeedsTheOtherMembers() throws IOException {
        DiskGroup group = new DiskGroup();
        group.lagging.disk.vanish(DiskJournal.DIRECTORY.resolve("state"));

        assertThat(startReportsALoss(group.lagging, Tear.LOSE_ALL)).isTrue();

        group.hub.heal();
        group.await(() -> group.lagging.journal.lines.equals(List.of("a", "b")));
    }

    /** Release 0.7.0 leaves no mark of such a restore. */
    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void anInterruptedRestoreIsRepeatedOrRepaired(boolean hasFiles, boolean hasMark)
            throws IOException {
        DiskGroup group = interruptRestore(hasFiles);
        DiskGroup.Peer receiver = group.lagging;
        if (!hasMark) {
            receiver.disk.vanish(MARKS.resolve(receiver.disk.list(MARKS).getFirst()));
        }

        assertThat(startReportsALoss(receiver, Tear.LOSE_ALL)).isNotEqualTo(hasMark);

        group.catchUp();
        assertThat(receiver.disk.afterCrash().list(MARKS)).isEmpty();
        assertThat(SetAside.in(receiver.disk, Path.of("/member/snap")).list())
                .extracting(SetAside.Folder::reason)
                .containsExactly(hasMark ? "replaced" : "repair");
    }

    @Test
    void restoreWithoutSpaceForACopyWaitsForARepair() throws IOException {
        DiskGroup group = interruptRestore(false);
        DiskGroup.Peer receiver = group.lagging;
        receiver.disk.capacityBytes(SnapshotStore.LOG_RESERVE_BYTES);

        assertThat(startReportsALoss(receiver, Tear.LOSE_ALL)).isTrue();

        assertThat(receiver.journal.lines).containsExactly("a");
        receiver.disk.capacityBytes(1L << 30);
        group.catchUp();
    }

    @Test
    void restoreThatAlwaysFailsLeavesOneCopy() throws IOException {
        DiskGroup.Peer receiver = interruptRestore(false).lagging;

        receiver.journals = disk -> {
            DiskJournal journal = new DiskJournal(disk);
            journal.beforeRestore = receiver.disk::crash;
            return journal;
        };
        for (int start = 0; start < 3; start++) {
            assertThatIOException().isThrownBy(receiver::start);
            receiver.kill();
            receiver.disk.restart(Tear.LOSE_ALL);
        }

        assertThat(SetAside.in(receiver.disk, Path.of("/member/snap")).list()).hasSize(1);
    }

    private static DiskGroup interruptRestore(boolean hasFiles) throws IOException {
        DiskGroup group = group(hasFiles);
        DiskGroup.Peer receiver = group.lagging;
        receiver.journal.beforeRestore = receiver.disk::crash;
        group.hub.heal();
        group.await(receiver.disk::isCrashed);
        receiver.kill();
        receiver.disk.restart(Tear.LOSE_ALL);
        assertThat(receiver.disk.list(MARKS)).hasSize(1);
        return group;
    }

    @Tag("thorough")
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theReceiverMayCrashAtEachStep(boolean hasFiles) throws IOException {
        int repeatedCount = 0;
        for (long step = stepCount(hasFiles, group -> group.lagging); step > 0; step--) {
            for (Tear tear : List.of(Tear.LOSE_ALL, Tear.KEEP_EVEN)) {
                DiskGroup group = group(hasFiles);
                crashAt(step, group, group.lagging);
                assertThat(startReportsALoss(group.lagging, tear)).as("step %d", step).isFalse();
                repeatedCount += group.lagging.journal.restores.size();
                group.catchUp();
                assertThat(group.lagging.hasFileSets()).as("step %d", step).isFalse();
            }
        }
        assertThat(repeatedCount).as("restores at a start").isPositive();
    }

    @Tag("thorough")
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void thePowerMayFailAfterTheReceiverWasKilledAtEachStep(boolean hasFiles) throws IOException {
        for (long step = stepCount(hasFiles, group -> group.lagging); step > 0; step--) {
            DiskGroup group = group(hasFiles);
            crashAt(step, group, group.lagging);
            group.lagging.kill();
            group.lagging.disk.restartProcess();
            group.lagging.start();
            group.lagging.disk.syncDirectory(Path.of("/member/snap/0000000000000001.files"));
            assertThat(startReportsALoss(group.lagging, Tear.LOSE_ALL)).as("step %d", step)
                    .isFalse();
        }
    }

    @Tag("thorough")
    @Test
    void theSenderMayCrashAtEachStep() throws IOException {
        for (long step = stepCount(true, group -> group.leader); step > 0; step--) {
            DiskGroup group = group(true);
            crashAt(step, group, group.leader);
            assertThat(startReportsALoss(group.leader, Tear.KEEP_ALL)).as("step %d", step)
                    .isFalse();
            assertThat(group.leader.hasFileSets()).as("step %d", step).isFalse();
            group.catchUp();
        }
    }

    private static DiskGroup group(boolean hasFiles) throws IOException {
        return new DiskGroup(disk -> {
            DiskJournal journal = new DiskJournal(disk);
            journal.takesFiles = hasFiles;
            return journal;
        });
    }

    /** The number of changes to a member's disk during a catch-up. */
    private static long stepCount(boolean hasFiles, Function<DiskGroup, DiskGroup.Peer> member)
            throws IOException {
        DiskGroup group = group(hasFiles);
        MemoryDisk disk = member.apply(group).disk;
        long before = disk.operations();
        group.hub.heal();
        group.loops.runFor(Duration.ofSeconds(3));
        assertThat(group.lagging.journal.restores).hasSize(1);
        return disk.operations() - before;
    }

    private static void crashAt(long step, DiskGroup group, DiskGroup.Peer peer) {
        peer.disk.crashAt(peer.disk.operations() + step);
        group.hub.heal();
        group.await(peer.disk::isCrashed);
    }

    private static boolean startReportsALoss(DiskGroup.Peer peer, Tear tear) throws IOException {
        try (LogLines log = new LogLines()) {
            peer.crashAndStart(tear);
            return !log.beginningWith("group 1: ").isEmpty();
        }
    }
}
