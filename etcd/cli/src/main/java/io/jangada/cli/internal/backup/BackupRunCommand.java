// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.backup;

import io.jangada.backup.chain.ChainFiles;
import io.jangada.backup.destination.Destination;
import io.jangada.backup.restore.Moments;
import io.jangada.backup.run.Backup;
import io.jangada.backup.run.BackupSettings;
import io.jangada.cli.client.ClientOptions;
import io.jangada.toolclient.output.CommandFailure;
import io.jangada.toolclient.output.GoText;
import io.jangada.toolclient.reader.Progress;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** See {@link Backup}. */
@Command(name = "run", description = "Save periodic full snapshots and every revision between them, until stopped.", mixinStandardHelpOptions = true)
final class BackupRunCommand implements Callable<Integer> {
    private static final Duration DURATION_MIN = Duration.ofSeconds(1);

    @Parameters(paramLabel = "DEST", description = DestinationOptions.DEST)
    private String dest = "";

    @Option(names = "--max-lag", paramLabel = "DURATION", defaultValue = "10s", description = "Maximum time before a write is stored in the backup, while the cluster and DEST are available (default: ${DEFAULT-VALUE}).")
    private String lagMax = "";

    @Option(names = "--snapshot-interval", paramLabel = "DURATION", defaultValue = "6h", description = "Interval between full snapshots (default: ${DEFAULT-VALUE}).")
    private String snapshotInterval = "";

    @Option(names = "--keep", paramLabel = "DURATION", description = "How long to keep history (default: the period stored in DEST by an earlier run, or 7d).")
    private @Nullable String keep;

    @Option(names = "--accept-loss-before", paramLabel = "TIME", description = "Stop warning about missing backup history that is older than this RFC 3339 time. Deletes nothing.")
    private String acceptedLoss = "";

    @Option(names = MetricsPort.FLAG, paramLabel = "HOST:PORT", description = "Serve Prometheus /metrics here, without TLS (default: disabled).")
    private String metricsAddress = "";

    @Mixin
    private TempDirOption tempDir = new TempDirOption();

    @Mixin
    private DestinationOptions options = new DestinationOptions();

    @Mixin
    private ClientOptions source = new ClientOptions();

    @Override
    public Integer call() throws IOException, InterruptedException {
        BackupSettings settings = new BackupSettings(duration("--max-lag", lagMax),
                duration("--snapshot-interval", snapshotInterval),
                Optional.ofNullable(keep).map(text -> duration("--keep", text)),
                acceptedLossMillis(), tempDir.path(), InstantSource.system());
        if (settings.keep().filter(period -> period.compareTo(settings.snapshotInterval()) < 0)
                .isPresent()) { // "--keep 3m" may be meant as months.
            throw CommandFailure.badArguments(
                    "--keep is " + keep + ", but must be at least --snapshot-interval, which is "
                            + snapshotInterval);
        }
        return source.runWithoutProxy((client, _) -> {
            try (Destination destination = options.openToWrite(dest)) {
                run(new Backup(client,
                        new ChainFiles(destination, new Progress(System.out::println)), settings),
                        settings);
            }
        });
    }

    private static Duration duration(String flag, String text) {
        return Moments.duration(text).filter(value -> value.compareTo(DURATION_MIN) >= 0)
                .orElseThrow(() -> CommandFailure
                        .badArguments(flag + " is " + GoText.quoted(text)
                                + ", but must be a duration of at least 1s, such as 90s, 6h or 7d"));
    }

    /* A relative or future time would also hide later losses, if it stayed in a service's configuration. */
    private long acceptedLossMillis() {
        try {
            Instant time = acceptedLoss.isEmpty() ? Instant.EPOCH : Instant.parse(acceptedLoss);
            if (time.isBefore(Instant.EPOCH) || time.isAfter(Instant.now())) {
                throw badAcceptedLoss();
            }
            return time.toEpochMilli();
        } catch (DateTimeParseException _) {
            throw badAcceptedLoss();
        }
    }

    private CommandFailure badAcceptedLoss() {
        return CommandFailure.badArguments("--accept-loss-before is " + GoText.quoted(acceptedLoss)
                + ", but must be a time between 1970 and now, such as 2026-03-01T13:05:30Z");
    }

    private void run(Backup backup, BackupSettings settings) {
        MetricsPort port = metricsAddress.isEmpty()
                ? null
                : new MetricsPort(metricsAddress,
                        new BackupMetrics(backup.status(), settings).registry());
        try (port) {
            new UntilSignal(backup).run();
        }
    }
}
