// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.remote.internal.backup;

import io.jangada.api.internal.BackupHeader;
import io.jangada.remote.internal.chain.Chain;
import io.jangada.remote.internal.chain.FileName;
import java.io.IOException;
import java.util.Set;

/**
 * Finds out whether another command has moved on from the segment {@code last}, although the next segment's name is free. The methods
 * block. If DEST fails, they return false, and leave the report to the write that follows.
 */
record StaleWriter(Job job, BackupHeader last) {
    /** Whether another command has taken the chain over, and has already deleted the next segment as expired. */
    boolean isNextSegmentPruned() {
        if (last.getNumber() == 0 || job.nowMillis() - last.getTimeMillis() < job.heartbeat()
                .plus(job.settings().lagMax()).toMillis()) {
            return false; // A writer that is on time pays no listing.
        }
        try {
            Set<Long> later = job.files().chain(last.getChain(), last.getNumber() + 1)
                    .numbers(FileName.Kind.SEGMENT);
            return !later.isEmpty() && !later.contains(last.getNumber() + 1);
        } catch (IOException ignored) {
            return false;
        }
    }

    /** Whether a newer chain records that it continues this chain's source. */
    boolean hasSuccessor() {
        try {
            for (Chain newer : job.files().chainsAfter(last.getChain())) {
                if (newer.last().filter(end -> end.header().getRetention().getAncestry()
                        .getSameSourceList().contains(last.getChain())).isPresent()) {
                    return true;
                }
            }
            return false;
        } catch (IOException ignored) {
            return false;
        }
    }
}
