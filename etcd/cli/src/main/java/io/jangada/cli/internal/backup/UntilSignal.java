// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.backup;

import io.jangada.backup.run.Backup;
import io.jangada.cli.print.StandardError;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Runs a backup until SIGTERM or SIGINT. The process then exits with 0 if the backup has all writes up to the signal, and otherwise with 1. */
final class UntilSignal {
    /** By default, Kubernetes kills a pod after 30 s. */
    private static final long STOP_SECONDS_MAX = 20;

    private final Backup backup;
    private final CompletableFuture<Boolean> hasLastRound = new CompletableFuture<>();

    UntilSignal(Backup backup) {
        this.backup = backup;
    }

    void run() {
        Runtime.getRuntime().addShutdownHook(new Thread(this::stop, "backup-stop"));
        try {
            backup.run();
            hasLastRound.complete(backup.hasLastRound());
        } finally {
            hasLastRound.complete(false);
        }
    }

    /* Without halt, the JVM would exit with 143, which systemd and Kubernetes report as a failure. */
    private void stop() {
        if (hasLastRound.isDone()) {
            return; // The command has failed, and exits with its own code.
        }
        backup.stop();
        Optional<String> problem = awaitProblem();
        problem.ifPresent(text -> StandardError.say("jangada: " + text
                + "; \"jangada backup list\" shows what you can restore"));
        Runtime.getRuntime().halt(problem.isPresent() ? 1 : 0);
    }

    private Optional<String> awaitProblem() {
        if (!hasLastRound.completeOnTimeout(false, STOP_SECONDS_MAX, TimeUnit.SECONDS).join()) {
            return Optional.of("stopped, but could not store the latest revisions");
        }
        long chain = backup.status().lastSegment().getChain();
        return backup.status().restorable().getChain() == chain
                ? Optional.empty()
                : Optional.of("stopped before a snapshot of chain " + chain
                        + " was confirmed, so the"
                        + " latest revisions may not be restorable");
    }
}
