// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.remote.internal.backup;

import io.jangada.api.internal.BackupHeader;
import io.jangada.remote.internal.chain.Chain;
import io.jangada.remote.internal.chain.FileName;
import io.jangada.remote.internal.chain.Span;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Deletes the files of one cluster that no kept moment needs. Before that, it reads the whole snapshot that takes their place.
 *
 * <p>A moment is old only if both clocks say so: the wall clock, and the time for which the backup has recorded since.
 */
record Retention(Job job, long cluster) {
    void run() throws IOException {
        List<Chain> own = new ArrayList<>();
        for (Chain chain : job.files().chains()) {
            if (chain.last().filter(last -> last.header().getCluster() == cluster).isPresent()) {
                own.add(chain);
            }
        }
        List<Chain> expired = new ArrayList<>();
        for (Chain chain : own) {
            if (isOld(end(chain), end(own.getLast()))) {
                expired.add(chain);
            } else {
                deleteOldBeginning(chain, end(own.getLast()));
            }
        }
        if (!expired.isEmpty() && newestIntact(own.getLast(), own.getLast().spans()).isPresent()) {
            for (Chain chain : expired) {
                job.files().destination().deleteUnfinished(FileName.folder(chain.number()));
                deleteBefore(chain, Long.MAX_VALUE);
            }
        }
    }

    private static BackupHeader end(Chain chain) throws IOException {
        return chain.last()
                .orElseThrow(
                        () -> new IOException("chain " + chain.number() + " has lost its files"))
                .header();
    }

    private boolean isOld(BackupHeader moment, BackupHeader now) {
        return Math.min(now.getRecordedMillis() - moment.getRecordedMillis(),
                job.nowMillis() - moment.getTimeMillis()) > job.settings().keep().toMillis();
    }

    /* The oldest kept moment needs the last snapshot before it. */
    private void deleteOldBeginning(Chain chain, BackupHeader now) throws IOException {
        long first = chain.files().keySet().stream().mapToLong(FileName::number).min()
                .orElseThrow();
        long last = end(chain).getNumber(); // It stays, because it shows who owns the chain.
        Optional<Span> base = newestIntact(chain, chain.spans().stream()
                .filter(span -> span.start().getNumber() > first && isOld(span.start(), now))
                .toList());
        if (base.isPresent()) {
            deleteBefore(chain, Math.min(last, base.get().start().getNumber()));
        }
    }

    private Optional<Span> newestIntact(Chain chain, List<Span> spans) throws IOException {
        for (Span span : spans.reversed()) {
            if (chain.hasIntactSnapshot(span)) {
                return Optional.of(span);
            }
            job.status().failed();
            job.say("keeping older files, because " + chain.damage().getLast().getMessage());
        }
        return Optional.empty();
    }

    private void deleteBefore(Chain chain, long number) throws IOException {
        List<FileName> old = chain.files().keySet().stream().filter(file -> file.number() < number)
                .sorted(Comparator.comparing(FileName::kind).thenComparingLong(FileName::number))
                .toList();
        for (FileName file : old) {
            job.files().destination().delete(file.toString());
        }
        job.say("deleted the old files of chain " + chain.number() + ": " + old.size());
    }
}
