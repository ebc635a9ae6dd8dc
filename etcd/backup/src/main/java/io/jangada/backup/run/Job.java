// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.run;

import io.grpc.StatusRuntimeException;
import io.jangada.backup.chain.ChainFiles;
import io.jangada.backup.history.ComparisonRetries;
import io.jangada.backup.history.HistoryProof;
import io.jangada.server.internal.text.FileErrors;
import io.jangada.toolclient.reader.Calls;
import io.jangada.toolclient.reader.Side;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/**
 * What the threads of one {@code backup run} share. Thread-safe.
 *
 * @param heartbeat the time between the segments of an idle source
 */
record Job(ChainFiles files, BackupSettings settings, BackupStatus status, HistoryRecord history,
        Duration heartbeat, ComparisonRetries comparisonRetries) {

    /** Each retry can read as much as a restore. */
    static final int COMPARISON_RETRIES_MAX = 10;
    /** The alert JangadaBackupTooOld allows this much beyond the lag. */
    private static final Duration HEARTBEAT_MAX = Duration.ofMinutes(2);
    private static final int LAGS_PER_HEARTBEAT = 12;

    Job(ChainFiles files, BackupSettings settings, BackupStatus status) {
        this(files, settings, status, new HistoryRecord(settings, files.progress()),
                Collections.min(
                        List.of(HEARTBEAT_MAX, settings.lagMax().multipliedBy(LAGS_PER_HEARTBEAT),
                                settings.snapshotInterval())));
    }

    Job(ChainFiles files, BackupSettings settings, BackupStatus status, HistoryRecord history,
            Duration heartbeat) {
        this(files, settings, status, history, heartbeat,
                new ComparisonRetries(COMPARISON_RETRIES_MAX));
    }

    /** For a caller that tries again after an I/O error. */
    HistoryProof proof(Side source) {
        return new HistoryProof(source, files, settings.tempDir(), comparisonRetries);
    }

    void say(String line) {
        files.progress().say(line);
    }

    long nowMillis() {
        return settings.clock().millis();
    }

    /** Counts a failure after which the command retries, and reports it unless it is the same as the last one. */
    void failed(String activity, Exception failure) {
        String line = "cannot " + activity + ", and will retry: "
                + (failure instanceof StatusRuntimeException call
                        ? Calls.text(call)
                        : FileErrors.message(failure));
        status.failed();
        files.progress().ifNews(List.of(line, status.restorable()), List.of(line));
    }
}
