// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.run;

import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;

/**
 * How a backup runs.
 *
 * @param lagMax how far the backup may be behind while the source and the destination answer
 * @param keep how long each moment stays restorable; empty for the period that the destination records
 * @param acceptedLossMillis the operator knows about the history that is missing before this time
 * @param tempDir holds one snapshot, and the events that wait
 * @param clock gives the revisions their times
 */
public record BackupSettings(Duration lagMax, Duration snapshotInterval, Optional<Duration> keep,
        long acceptedLossMillis,
        Path tempDir, InstantSource clock) {
    /** With an explicit retention period, and no accepted loss. */
    public BackupSettings(Duration lagMax, Duration snapshotInterval, Duration keep, Path tempDir,
            InstantSource clock) {
        this(lagMax, snapshotInterval, Optional.of(keep), 0, tempDir, clock);
    }

    /** The time from one observation to the next. The other half of the lag is for storing the segment. */
    Duration round() {
        return lagMax.dividedBy(2);
    }
}
