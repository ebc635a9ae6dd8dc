// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** Tests how a writer reacts to each status that RocksDB returns. */
final class DiskRoomTest {
    private static final Status NO_SPACE = new Status(Status.Code.IOError, Status.SubCode.NoSpace,
            "");
    private static final Status QUOTA = new Status(Status.Code.IOError, Status.SubCode.None,
            "While appending to file: /db/000012.sst: Disk quota exceeded");
    private static final Status STALL = new Status(Status.Code.Incomplete, Status.SubCode.None,
            "");

    private final List<Boolean> heard = new ArrayList<>();
    private final Queue<Status> answers = new ArrayDeque<>();
    /** The stall times that RocksDB reports on successive calls, in milliseconds. */
    private final Queue<Long> stalls = new ArrayDeque<>();
    /** The number of attempts so far at each begin and end of a reported stall. */
    private final List<Integer> stallReports = new ArrayList<>();
    private int attempts;
    private boolean areMergesDelayed;
    /** The disk was full at some earlier time. */
    private long backgroundErrors = 3;
    private boolean isShort;
    /** For each probe file in turn, whether the disk refuses it. */
    private final Deque<Boolean> isTakingNothing = new ArrayDeque<>(List.of(false));
    private int stuck;
    private final DiskRoom room = new DiskRoom(new RoomListener() {
        @Override
        public void full(boolean full) {
            heard.add(full);
        }

        @Override
        public void stalled(boolean stalled) {
            assertThat(stalled).isEqualTo(stallReports.size() % 2 == 0);
            stallReports.add(attempts);
        }

        @Override
        public void stuck() {
            stuck++;
        }
    }, 1, new DiskRoom.Space() {
        @Override
        public boolean isShort() {
            return isShort;
        }

        @Override
        public boolean takes() {
            return !isTakingNothing.remove();
        }
    }, bytes -> Objects.requireNonNullElse(stalls.poll(), bytes),
            () -> areMergesDelayed ? ++backgroundErrors : backgroundErrors);

    private void write() throws RocksDBException {
        room.await(1, () -> {
            attempts++;
            Status answer = answers.poll();
            if (answer != null) {
                throw new RocksDBException(answer);
            }
        });
    }

    @Test
    void aWriteThatSucceedsReportsNoFullDisk() throws Exception {
        write();
        assertThat(attempts).isEqualTo(1);
        assertThat(heard).isEmpty();
    }

    @Test
    void withoutRoomItIsAttemptedAgain() throws Exception {
        answers.addAll(List.of(NO_SPACE, NO_SPACE));
        write();
        assertThat(attempts).isEqualTo(3);
        assertThat(heard).containsExactly(true, false);
        assertThat(stuck).isZero();
    }

    /** A short stall means that RocksDB's write buffers are full, not the disk. */
    @Test
    void aShortStallReportsNoFullDisk() throws Exception {
        answers.addAll(List.of(STALL, STALL, STALL));
        write();
        assertThat(attempts).isEqualTo(4);
        assertThat(heard).isEmpty();
    }

    /**
     * If the disk has some room, but too little for a merge, RocksDB silently postpones the merge.
     * The database need not be reopened.
     */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLongStallCountsAsAFullDiskIfMergesWaitOrSpaceIsShort(boolean mergesWait)
            throws Exception {
        areMergesDelayed = mergesWait;
        isShort = !mergesWait;
        for (int i = 0; i < 2 * DiskRoom.ATTEMPTS_WITH_ROOM_MAX; i++) {
            answers.add(STALL);
        }
        write();
        assertThat(heard).containsExactly(true, false);
        assertThat(stuck).isZero();
        assertThat(stallReports).containsExactly(1, 11);
    }

    @Test
    void aLongStallWithRoomIsBackpressure() throws Exception {
        answers.addAll(Collections.nCopies(80, STALL));
        write();
        assertThat(heard).isEmpty();
        assertThat(stallReports).containsExactly(1, 81);
    }

    @Test
    void anEndlessStallStopsCountingAsBackpressure() throws Exception {
        answers.addAll(Collections.nCopies(DiskRoom.BACKPRESSURE_ATTEMPTS_MAX + 10, STALL));
        write();
        assertThat(heard).isEmpty();
        assertThat(stallReports).containsExactly(1, DiskRoom.BACKPRESSURE_ATTEMPTS_MAX + 1);
    }

    @Test
    void aStallMayEndBeforeItWasTo() throws Exception {
        answers.add(STALL);
        stalls.addAll(List.of(1_000_000L, 1_000_000L));
        write();
        assertThat(attempts).isEqualTo(2);
        assertThat(heard).isEmpty();
    }

    @Test
    void aStalledWriteFailsAfterClose() {
        answers.add(STALL);
        room.close();
        assertThatThrownBy(this::write).isInstanceOf(RocksDBException.class);
        assertThat(attempts).isEqualTo(1);
    }

    /**
     * RocksDB may fail to resume when there is room again. A restart then rebuilds the state from
     * the log.
     */
    @Test
    void withRoomItIsNotAttemptedForEver() {
        for (int i = 0; i <= DiskRoom.ATTEMPTS_WITH_ROOM_MAX; i++) {
            answers.add(NO_SPACE);
        }
        assertThatThrownBy(this::write).isInstanceOf(RocksDBException.class);
        assertThat(attempts).isEqualTo(DiskRoom.ATTEMPTS_WITH_ROOM_MAX + 1);
        assertThat(stuck).isEqualTo(1);
        assertThat(heard).containsExactly(true, false);
    }

    /**
     * Copy-on-write file systems and those without a size may not report that they are full. No
     * file system reports quotas.
     */
    @Test
    void reportedFreeSpaceIsTestedBeforeItCounts() throws Exception {
        isTakingNothing.addFirst(true);
        for (int i = 0; i <= 2 * DiskRoom.ATTEMPTS_MAX; i++) {
            answers.add(QUOTA);
        }
        write();
        assertThat(stuck).isZero();
        assertThat(isTakingNothing).hasSize(1);
        assertThat(heard).containsExactly(true, false);
    }

    @Test
    void anythingElseIsThrown() {
        answers.add(new Status(Status.Code.Corruption, Status.SubCode.None, ""));
        assertThatThrownBy(this::write).isInstanceOf(RocksDBException.class);
        assertThat(heard).isEmpty();
    }
}
