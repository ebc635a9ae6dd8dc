// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.datadir;

import io.jangada.mvcc.ApplyBatch;
import io.jangada.mvcc.MvccStore;
import io.jangada.raftnode.AppliedState;
import io.jangada.server.internal.apply.AppliedRecord;
import io.jangada.wal.WalFormat;
import io.jangada.wal.WalIdentity;
import io.jangada.wal.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Stores the version by which an empty state will apply its log from the first entry (ADR 13). For the thread that starts the member.
 *
 * <p>Two releases began clusters without a version in the log. If one of them crashed before its first flush, the state is empty, and
 * only the format of the log tells the release: format 1 was applied by version 1, and format 2 by version 2. In every other case the
 * version is unknown, until an entry says it.
 */
public final class EmptyState {
    private EmptyState() {}

    /**
     * Stores the version, unless {@code store} has one. Call this before the log is opened: that creates a segment of today's format.
     *
     * @param isReplaced whether the member has set a damaged state aside. Then this program may have written a log of format 2
     */
    public static void begin(MvccStore store, Disk disk, Path walDirectory, WalIdentity identity,
            boolean isReplaced) throws IOException {
        if (store.meta(AppliedRecord.NAME).isPresent()) {
            return;
        }
        int format = WalFormat.oldest(disk, walDirectory, identity).orElse(0);
        int version = format == 1 || (format == 2 && !isReplaced)
                ? format
                : AppliedRecord.UNKNOWN_VERSION;
        ApplyBatch batch = store.beginBatch();
        batch.putMeta(AppliedRecord.NAME, AppliedRecord.encode(AppliedState.NONE, version));
        batch.commit();
        store.persist();
    }
}
