// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.migrate;

import io.jangada.cli.client.GoDurationConverter;
import io.jangada.migrate.Switch;
import io.jangada.migrate.Switch.LeaseWait;
import io.jangada.toolclient.output.CommandFailure;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** See {@link Switch}. */
@Command(name = "switch", description = "Stop writes on the source, compare both clusters, and enable writes on the target. Requires a running \"migrate follow\". With an etcd source, the command then keeps the locks of its clients on the target, until their leases have run out on etcd. So repoint the clients as soon as it prints \"the target is open for writes\". If interrupted, run it again.", mixinStandardHelpOptions = true)
public final class MigrateSwitchCommand implements Callable<Integer> {
    @Mixin
    private MoveOptions options = new MoveOptions();

    @Option(names = "--max-pause", paramLabel = "DURATION", defaultValue = "2s", converter = GoDurationConverter.class, description = "How long writes may be blocked while the two clusters are compared. If the comparison takes longer, the switch is cancelled and the source accepts writes again (default: ${DEFAULT-VALUE}).")
    private Duration pauseMax = Duration.ZERO;

    @Option(names = "--wait", paramLabel = "DURATION", defaultValue = "1m", converter = GoDurationConverter.class, description = "Timeout for the target to catch up, or for a cluster to respond (default: ${DEFAULT-VALUE}).")
    private Duration patience = Duration.ZERO;

    @Option(names = "--skip-lease-wait", description = "Exit without waiting for leases to run out on an etcd source. Caution: if a client keeps renewing its lease on etcd, its lock gets a second holder on the target.")
    private boolean skipsLeaseWait;

    @Option(names = "--abort", description = "Cancel an interrupted switch, so that the source accepts writes again.")
    private boolean aborts;

    @Option(names = "--without-source", description = "Enable writes on the target when the source cluster is permanently lost. You lose the writes that the target has not received.")
    private boolean isSourceLost;

    @Option(names = "--force", description = "Switch to the target even if its data differs from the source's. No keys are deleted.")
    private boolean isForced;

    @Spec
    private @Nullable CommandSpec spec;

    @Override
    public Integer call() throws IOException, InterruptedException {
        MoveOptions.requirePositive("--max-pause", pauseMax);
        MoveOptions.requirePositive("--wait", patience);
        if (aborts && isSourceLost) {
            throw CommandFailure
                    .badArguments("--abort and --without-source cannot be used together");
        }
        if (isForced && (aborts || isSourceLost)) {
            throw CommandFailure
                    .badArguments("--force cannot be used with --abort or --without-source");
        }
        // A default or a variable may name any cluster, even the target.
        boolean namesSource = Objects.requireNonNull(spec).commandLine().getParseResult()
                .hasMatchedOption("--endpoints");
        return options.run(move -> {
            Switch change = new Switch(move, pauseMax, patience);
            if (aborts) {
                change.abort();
            } else if (isSourceLost && namesSource) {
                change.openWithoutSource();
            } else if (isSourceLost) {
                change.openWithoutRecordedSource();
            } else {
                change.run(isForced, skipsLeaseWait ? LeaseWait.SKIP : LeaseWait.WAIT);
            }
        });
    }
}
