// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.backup.chain.ChainFiles;
import io.jangada.backup.run.FaultyDestination.Fault;
import io.jangada.harness.Polling;
import io.jangada.toolclient.connection.Connecting;
import io.jangada.toolclient.connection.Credentials;
import io.jangada.toolclient.connection.EtcdClient;
import io.jangada.toolclient.output.CommandFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/** One {@code backup run} on a thread of this JVM. */
final class RunningBackup implements AutoCloseable {
    private final Backup backup;
    private final Path dest;
    private final CompletableFuture<Void> run;
    private final AtomicLong halfCallsLeft = new AtomicLong(Long.MAX_VALUE);

    RunningBackup(List<String> endpoints, Path dest, Function<Fault, ChainFiles> files,
            BackupSettings settings) {
        this.dest = dest;
        var client = new EtcdClient(endpoints, Connecting.plain(60_000),
                new Credentials("root", "secret", ""));
        Job usual = new Job(files.apply(this::maybeDie), settings, new BackupStatus());
        // Tests often wait for a heartbeat, so it comes after few idle rounds. They also name chains by small numbers.
        backup = new Backup(client, new Job(usual.files(), settings, usual.status(),
                usual.history(), settings.lagMax(), last -> last + 1));
        run = CompletableFuture.runAsync(() -> {
            try (client) {
                backup.run();
            }
        }, task -> Thread.ofPlatform().daemon().start(task));
    }

    BackupStatus status() {
        return backup.status();
    }

    /** After this many beginnings and ends of calls, no call reaches the destination any more, not even one that cleans up. */
    void killAfter(int halfCalls) {
        halfCallsLeft.accumulateAndGet(halfCalls, Math::min);
    }

    /** Whether {@link #killAfter} was called. */
    boolean isDoomed() {
        return halfCallsLeft.get() <= Integer.MAX_VALUE;
    }

    private void maybeDie(FaultyDestination.Call call) throws IOException {
        long left = halfCallsLeft.getAndDecrement();
        if (left > 0) {
            return;
        }
        backup.stop();
        if (left == 0 && call.willCreate("")) {
            Path folder = Files.createDirectories(dest.resolve(call.name()).resolveSibling(""));
            Files.writeString(Files.createTempFile(folder, ".jangada-0-", ".part"), "half a file");
        }
        throw new IOException("killed");
    }

    /** Whether the command has exited. Its only permitted error is that it could not read the destination at its start. */
    boolean hasExited() {
        boolean isDone = run.isDone();
        if (run.isCompletedExceptionally()) {
            assertThat(run.exceptionNow()).isInstanceOf(CommandFailure.class)
                    .hasMessageStartingWith("cannot read DEST");
        }
        return isDone;
    }

    /** Stops the command as SIGTERM does. */
    @Override
    public void close() {
        backup.stop();
        Polling.until(() -> "the exit of the command", Polling.PATIENCE, this::hasExited);
    }
}
