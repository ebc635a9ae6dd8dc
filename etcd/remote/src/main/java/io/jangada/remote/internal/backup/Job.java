// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.remote.internal.backup;

import io.grpc.StatusRuntimeException;
import io.jangada.remote.internal.chain.ChainFiles;
import io.jangada.remote.internal.reader.Calls;
import io.jangada.server.internal.shared.text.FileErrors;
import java.util.List;

/** What the threads of one {@code backup run} share. Thread-safe. */
record Job(ChainFiles files, BackupSettings settings, BackupStatus status, HistoryRecord history) {
    Job(ChainFiles files, BackupSettings settings, BackupStatus status) {
        this(files, settings, status, new HistoryRecord(settings, files.progress()));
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
