// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.migrate;

import io.jangada.cli.client.GoDurationConverter;
import io.jangada.migrate.Follow;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** See {@link Follow}. */
@Command(name = "follow", description = "Copy the source cluster to the target cluster, and replicate changes until you run \"migrate switch\". If interrupted, run it again.", mixinStandardHelpOptions = true)
public final class MigrateFollowCommand implements Callable<Integer> {
    @Mixin
    private MoveOptions options = new MoveOptions();

    @Option(names = "--hash-interval", paramLabel = "DURATION", defaultValue = "5m", converter = GoDurationConverter.class, description = "How often to compare the data hashes of source and target (default: ${DEFAULT-VALUE}).")
    private Duration hashInterval = Duration.ZERO;

    @Option(names = "--dest-unguarded", description = "Allow the target to be an etcd cluster with authentication disabled. The migration cannot block writes to such a target, so make sure that no client uses it.")
    private boolean mayBeUnguarded;

    @Option(names = "--trust-revision", paramLabel = "N", description = "Replicate even if the command cannot verify that the source and the target have the same history. N must be the target's current revision. Caution: if the source was restored from a backup, the target loses the writes made after that backup.")
    private long trustedRevision;

    @Override
    public Integer call() throws IOException, InterruptedException {
        MoveOptions.requirePositive("--hash-interval", hashInterval);
        return options.run(move -> {
            move.trust(trustedRevision);
            Follow follow = new Follow(move, hashInterval, mayBeUnguarded);
            Runtime.getRuntime().addShutdownHook(new Thread(follow::stop, "follow-stop"));
            follow.run();
        });
    }
}
