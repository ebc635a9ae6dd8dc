// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.run;

import io.grpc.StatusRuntimeException;
import io.jangada.backup.chain.ChainFiles;
import io.jangada.backup.chain.FileName;
import io.jangada.backup.history.HistoryProof;
import io.jangada.server.internal.text.FileErrors;
import io.jangada.toolclient.reader.Calls;
import io.jangada.toolclient.reader.Side;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.LongUnaryOperator;

/**
 * What the threads of one {@code backup run} share. Thread-safe.
 *
 * @param heartbeat the time between the segments of an idle source
 * @param chainAfter gives a new chain its number, from the highest one in DEST
 */
record Job(ChainFiles files, BackupSettings settings, BackupStatus status, HistoryRecord history,
        Duration heartbeat, LongUnaryOperator chainAfter) {

    /** The alert JangadaBackupTooOld allows this much beyond the lag. */
    private static final Duration HEARTBEAT_MAX = Duration.ofMinutes(2);
    private static final int LAGS_PER_HEARTBEAT = 12;

    Job(ChainFiles files, BackupSettings settings, BackupStatus status) {
        this(files, settings, status, new HistoryRecord(settings, files.progress()),
                Collections.min(
                        List.of(HEARTBEAT_MAX, settings.lagMax().multipliedBy(LAGS_PER_HEARTBEAT),
                                settings.snapshotInterval())),
                last -> FileName.nextChain(last, settings.clock().instant()));
    }

    HistoryProof proof(Side source) {
        return new HistoryProof(source, files, settings.tempDir());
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
