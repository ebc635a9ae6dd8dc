// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.chain;

import io.jangada.api.internal.BackupHeader;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** Reads the ends of chains that a command can do without. New revisions wait meanwhile, so a failing or slow chain is left out. */
public final class ReadableEnds {
    private static final Duration WAIT_MAX = Duration.ofSeconds(5);
    private static final int REQUESTS_MAX = 8;

    private ReadableEnds() {}

    /** The header of each chain's last intact segment, in the order of {@code chains}. */
    public static List<BackupHeader> of(List<Chain> chains) throws IOException {
        ExecutorService threads = Executors.newFixedThreadPool(REQUESTS_MAX,
                Thread.ofPlatform().daemon().name("backup-end-", 0).factory());
        try {
            List<Future<Chain>> reads = threads.invokeAll(
                    chains.stream().map(chain -> readEnd(chain.copy())).toList(),
                    WAIT_MAX.toMillis(), TimeUnit.MILLISECONDS);
            List<BackupHeader> ends = new ArrayList<>();
            for (int i = 0; i < chains.size(); i++) {
                if (reads.get(i).state() == Future.State.SUCCESS) {
                    chains.get(i).learnFrom(reads.get(i).resultNow());
                    chains.get(i).last().ifPresent(last -> ends.add(last.header()));
                }
            }
            return ends;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while reading the backup chains");
        } finally {
            threads.shutdownNow();
        }
    }

    private static Callable<Chain> readEnd(Chain copy) {
        return () -> {
            copy.last();
            return copy;
        };
    }
}
