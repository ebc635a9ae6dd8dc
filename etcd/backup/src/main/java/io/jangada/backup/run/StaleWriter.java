// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.run;

import io.jangada.api.internal.BackupHeader;
import io.jangada.backup.chain.Chain;
import io.jangada.backup.chain.FileName;
import io.jangada.backup.retention.ChainFacts;
import io.jangada.backup.run.Appender.Outcome;
import java.io.IOException;
import java.util.NavigableSet;
import java.util.Optional;

/** Finds out whether another command has moved on from the segment {@code last}, or has deleted its chain, although the next segment's name is free. */
record StaleWriter(Job job, BackupHeader last) {
    /**
     * Why the writer must not append; empty if it may. Blocks, but a writer that is on time and has its source pays no request.
     *
     * @param isLateHeartbeat whether the writer has lost its source, and has no revision to store. Its segment would make this chain and a
     *     successor look like two live clusters
     */
    Optional<Outcome> obstacle(boolean isLateHeartbeat) {
        try {
            if ((isLateHeartbeat && hasSuccessor()) || isForgotten()) {
                return Optional.of(Outcome.REPLACED);
            }
            return isOverdue() ? findPruning() : Optional.empty();
        } catch (IOException failed) {
            job.failed("write to " + job.files().destination(), failed);
            return Optional.of(Outcome.FAILED);
        }
    }

    /* "backup forget" spares a chain whose writer is on time. */
    private boolean isForgotten() throws IOException {
        return (isOverdue() || ChainFacts.of(last).writer().getHasStopped())
                && job.files().forgotten().contains(last.getChain());
    }

    private boolean isOverdue() {
        return job.nowMillis() - last.getTimeMillis() >= job.heartbeat()
                .plus(job.settings().lagMax()).toMillis();
    }

    /* The other command's retention may have deleted the next segment, or the whole chain. */
    private Optional<Outcome> findPruning() throws IOException {
        NavigableSet<Long> left = job.files().chain(last.getChain(), last.getNumber())
                .numbers(FileName.Kind.SEGMENT);
        if (left.isEmpty()) {
            return job.files().chainsAfter(last.getChain()).isEmpty()
                    ? Optional.empty()
                    : Optional.of(Outcome.REPLACED);
        }
        return left.last() > last.getNumber() && !left.contains(last.getNumber() + 1)
                ? Optional.of(Outcome.TAKEN)
                : Optional.empty();
    }

    private boolean hasSuccessor() throws IOException {
        for (Chain newer : job.files().chainsAfter(last.getChain())) {
            if (newer.last().filter(end -> end.header().getRetention().getAncestry()
                    .getSameSourceList().contains(last.getChain())).isPresent()) {
                return true;
            }
        }
        return false;
    }
}
