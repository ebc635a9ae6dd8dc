// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.remote.internal.backup;

import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;

/**
 * How a backup runs.
 *
 * @param lagMax how far the backup may be behind while the source and the destination answer
 * @param keep how long each moment stays restorable
 * @param tempDir holds one snapshot, and the events that wait
 * @param clock gives the revisions their times
 */
public record BackupSettings(Duration lagMax, Duration snapshotInterval, Duration keep,
        Path tempDir, InstantSource clock) {
    /** The time from one observation to the next. The other half of the lag is for storing the segment. */
    Duration round() {
        return lagMax.dividedBy(2);
    }
}
