// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.migrate;

import io.jangada.cli.client.GoDurationConverter;
import io.jangada.migrate.Check;
import io.jangada.toolclient.output.CommandFailure;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** See {@link Check}. */
@Command(name = "check", description = "Report anything that would block the migration.", mixinStandardHelpOptions = true)
public final class MigrateCheckCommand implements Callable<Integer> {
    @Mixin
    private MoveOptions options = new MoveOptions();

    @Option(names = "--sample", paramLabel = "DURATION", defaultValue = "5s", converter = GoDurationConverter.class, description = "How long to sample the source's write rate (default: ${DEFAULT-VALUE}).")
    private Duration sample = Duration.ZERO;

    @Override
    public Integer call() throws IOException, InterruptedException {
        MoveOptions.requirePositive("--sample", sample);
        return options.run(move -> {
            if (!new Check(move).run(sample)) {
                throw CommandFailure.alreadyTold();
            }
        });
    }
}
