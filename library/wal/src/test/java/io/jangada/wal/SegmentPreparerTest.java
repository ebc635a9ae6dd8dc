// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal;

import static io.jangada.wal.WalFixture.DIRECTORY;
import static io.jangada.wal.WalFixture.segment;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.wal.disk.DiskCall;
import io.jangada.wal.disk.DiskError;
import io.jangada.wal.disk.DiskFault;
import io.jangada.wal.disk.DiskFile;
import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The segments of the other tests are smaller than one step. */
final class SegmentPreparerTest {
    /** Four steps and a part of a write. */
    private static final int BYTES = (512 << 10) + 1000;

    private MemoryDisk disk = MemoryDisk.withWindowsRules();

    @Test
    void aNewFileTakesAllItsSpaceAtOnce() throws IOException {
        SegmentPreparer preparer = preparer(Runnable::run);
        preparer.keepPace(0.06);
        assertThat(disk.list(DIRECTORY)).isEmpty();
        preparer.keepPace(0.07);
        assertThat(isDurablyBlank(preparer)).isTrue();
    }

    @Test
    void aReusedFileIsFilledInStepsAndReadyBeforeTheLogNeedsIt() throws IOException {
        SegmentPreparer preparer = withSpare(Runnable::run);
        OneFault seen = watch();
        for (int percent = 1; percent <= 88; percent++) {
            long before = forces(seen);
            preparer.keepPace(percent / 100.0);
            assertThat(forces(seen) - before).isLessThan(2);
        }
        assertThat(forces(seen)).isEqualTo(5);
        assertThat(isDurablyBlank(preparer)).isTrue();
    }

    @Test
    void aLargeBatchIsFollowedByOneLargeStep() throws IOException {
        SegmentPreparer preparer = withSpare(Runnable::run);
        preparer.keepPace(0.1);
        OneFault seen = watch();
        preparer.keepPace(0.9);
        assertThat(forces(seen)).isOne();
    }

    @ParameterizedTest
    @ValueSource(doubles = {0, 0.1, 0.5, 1})
    void aFileThatTheLogNeedsEarlyIsBlankToItsEnd(double usedShare) throws IOException {
        for (Executor background : List.<Executor>of(Runnable::run, _ -> {})) {
            SegmentPreparer preparer = withSpare(background);
            preparer.keepPace(usedShare);
            preparer.take(BYTES).close();
            assertThat(isDurablyBlank(preparer)).isTrue();
        }
    }

    @Test
    void stepsDoNotPileUpWhileTheBackgroundIsBusy() throws IOException {
        Queue<Runnable> background = new ArrayDeque<>();
        SegmentPreparer preparer = withSpare(background::add);
        preparer.keepPace(0.1);
        background.forEach(Runnable::run);
        background.clear();
        preparer.keepPace(0.5);
        preparer.keepPace(0.9);
        assertThat(background).hasSize(1);
    }

    @ParameterizedTest
    @EnumSource(names = {"EIO", "ENOSPC"})
    void aFileIsReplacedIfAnyWriteOrForceOfItsStepsFails(DiskError error) throws IOException {
        int callCount = fillWithFault(-1, error).size();
        for (int at = 0; at < callCount; at++) {
            assertThat(fillWithFault(at, error)).as("call " + at).contains(DiskCall.CREATE);
        }
    }

    private List<DiskCall> fillWithFault(int at, DiskError error) throws IOException {
        SegmentPreparer preparer = withSpare(Runnable::run);
        preparer.keepPace(0.1);
        var fault = new OneFault(at, Optional.of(new DiskFault(error, DiskFault.Done.A_PART)));
        disk.faults(fault);
        preparer.keepPace(0.4);
        preparer.keepPace(0.6);
        DiskFile taken = preparer.take(BYTES);
        List<DiskCall> calls = fault.calls();
        taken.close();
        assertThat(disk.openFiles()).isZero();
        assertThat(isDurablyBlank(preparer)).as("call " + at).isTrue();
        return calls;
    }

    @Test
    void aSegmentThatIsRemovedBeforeTheSpareIsUsedIsReusedToo() throws IOException {
        SegmentPreparer preparer = withSpare(Runnable::run);
        preparer.remove(oldSegment(2));
        preparer.remove(oldSegment(3));
        assertThat(disk.list(DIRECTORY))
                .containsExactly(SegmentPreparer.TEMPORARY, SegmentPreparer.SPARE);
    }

    @Test
    void failedDeletionNamesTheFirstSegmentAndTheReason() throws IOException {
        SegmentPreparer preparer = preparer(Runnable::run);
        List<Path> old = List.of(oldSegment(1), oldSegment(2));
        disk.faults((call, path) -> call == DiskCall.RENAME || call == DiskCall.DELETE
                ? Optional.of(new DiskFault(DiskError.EACCES, DiskFault.Done.NOTHING))
                : Optional.empty());

        old.forEach(preparer::remove);

        assertThatThrownBy(preparer::checkRemoved)
                .hasMessage("cannot delete " + segment(1).getFileName() + ": permission denied");
    }

    private SegmentPreparer preparer(Executor background) throws IOException {
        disk = MemoryDisk.withWindowsRules();
        disk.createDirectories(DIRECTORY);
        return new SegmentPreparer(disk, DIRECTORY, BYTES, background);
    }

    private SegmentPreparer withSpare(Executor background) throws IOException {
        SegmentPreparer preparer = preparer(background);
        preparer.remove(oldSegment(1));
        return preparer;
    }

    private Path oldSegment(long sequence) throws IOException {
        try (DiskFile file = disk.create(segment(sequence))) {
            file.preallocate(BYTES);
            file.force();
        }
        return segment(sequence);
    }

    private OneFault watch() {
        var seen = new OneFault(-1, Optional.empty());
        disk.faults(seen);
        return seen;
    }

    private static long forces(OneFault seen) {
        return seen.calls().stream().filter(DiskCall.FORCE::equals).count();
    }

    private boolean isDurablyBlank(SegmentPreparer preparer) throws IOException {
        disk.syncDirectory(DIRECTORY);
        try (DiskFile file = disk.afterCrash().open(preparer.path())) {
            ByteBuffer content = ByteBuffer.allocate(BYTES + 1);
            return file.read(content, 0) == BYTES && Blank.FREE.covers(content, 0, BYTES);
        }
    }
}
