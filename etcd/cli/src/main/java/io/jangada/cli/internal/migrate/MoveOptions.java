// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.migrate;

import io.jangada.cli.client.ClientOptions;
import io.jangada.cli.client.Destination;
import io.jangada.migrate.Move;
import io.jangada.toolclient.connection.EtcdClient;
import io.jangada.toolclient.output.CommandFailure;
import io.jangada.toolclient.output.GoText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The flags of all three commands. etcdctl's global flags name the source. */
final class MoveOptions {
    @Mixin
    private ClientOptions source = new ClientOptions();

    @Option(names = "--dest-endpoints", split = ",", required = true, paramLabel = "[https://]HOST:PORT", description = "Endpoints of the target cluster. Use --endpoints for the source cluster.")
    private List<String> endpoints = List.of();

    @Mixin
    private Destination target = new Destination();

    @Option(names = "--temp-dir", paramLabel = "DIRECTORY", defaultValue = "${sys:java.io.tmpdir}", description = "Directory for temporary files. Needs free space for one snapshot and queued events (default: ${DEFAULT-VALUE}).")
    private Path tempDir = Path.of("");

    /** Runs {@code work}, and returns exit code 0. */
    int run(Consumer<Move> work) throws IOException, InterruptedException {
        List<String> members = endpoints.stream().map(String::strip).filter(one -> !one.isEmpty())
                .toList();
        if (members.isEmpty()) {
            throw CommandFailure.badArguments(
                    "--dest-endpoints is empty: list the client URLs of the target's members");
        }
        if (!Files.isDirectory(tempDir)) {
            throw CommandFailure.badArguments("--temp-dir " + tempDir + " is not a directory");
        }
        return source.runWithoutProxy((from, _) -> {
            try (EtcdClient to = target.connectToCopy(from, members)) {
                Move move = Move.of(from, to, tempDir, System.out::println);
                move.run(() -> work.accept(move));
            }
        });
    }

    static void requirePositive(String flag, Duration value) {
        if (!value.isPositive()) {
            throw CommandFailure.badArguments(
                    flag + " is " + GoText.duration(value.toNanos())
                            + ", but must be greater than 0s");
        }
    }
}
