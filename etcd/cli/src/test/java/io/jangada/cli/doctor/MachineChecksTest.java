// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.doctor;

import static io.jangada.cli.doctor.Finding.Level.OK;
import static io.jangada.cli.doctor.Finding.Level.PROBLEM;
import static io.jangada.cli.doctor.Finding.Level.WARNING;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The limits at which the doctor finds fault with a machine. */
class MachineChecksTest {
    private static final long GIB = 1L << 30;

    /** Of 200 forces, {@code count} take {@code millis}, and the others one. */
    private static Finding.Level forces(int count, long millis) {
        List<Duration> times = new ArrayList<>(
                Collections.nCopies(count, Duration.ofMillis(millis)));
        times.addAll(Collections.nCopies(200 - count, Duration.ofMillis(1)));
        return DiskChecks.forces(times, Duration.ofSeconds(1)).level();
    }

    @Test
    void onePercentOfTheForcesMayBeSlow() {
        assertThat(List.of(forces(2, 5_000), forces(3, 10), forces(3, 11), forces(3, 1_000)))
                .containsExactly(OK, OK, WARNING, PROBLEM);
    }

    @Test
    void theDiskShouldHoldThreeQuotasAndTheLog() {
        assertThat(DiskChecks.room(7 * GIB, 2 * GIB).level()).isEqualTo(OK);
        assertThat(DiskChecks.room(6 * GIB, 2 * GIB).level()).isEqualTo(WARNING);
        assertThat(DiskChecks.room(6 * GIB, Long.MAX_VALUE).level()).isEqualTo(WARNING);
        assertThat(DiskChecks.room(GIB, -1).level()).isEqualTo(OK);
        assertThat(DiskChecks.room(GIB / 10, -1).level()).isEqualTo(PROBLEM);
    }

    @Test
    void memoryAndNetworksAreNoPlaceForData() {
        assertThat(List.of("ext4", "tmpfs", "nfs4"))
                .map(type -> DiskChecks.fileSystem(Path.of("data"), type).level())
                .containsExactly(OK, WARNING, WARNING);
    }

    @Test
    void tooFewOpenFilesAreAWarning() {
        assertThat(StartChecks.files(100, 100).level()).isEqualTo(OK);
        assertThat(StartChecks.files(99, 100).level()).isEqualTo(WARNING);
    }

    @Test
    void aClockMustNotBeBeforeTheProgramOrTheLog(@TempDir Path log) throws IOException {
        Instant written = Instant.parse("2027-01-01T00:00:00Z");
        Files.setLastModifiedTime(log, FileTime.from(written));
        assertThat(ClockChecks.run(log, written, "tsc")).map(Finding::level).containsExactly(OK);
        assertThat(ClockChecks.run(log, written, "hpet")).map(Finding::level)
                .containsExactly(WARNING);
        assertThat(ClockChecks.run(log, written.minusSeconds(61), "")).map(Finding::level)
                .containsExactly(WARNING);
        assertThat(ClockChecks.run(log, Instant.EPOCH, "")).map(Finding::level)
                .containsExactly(PROBLEM);
    }
}
