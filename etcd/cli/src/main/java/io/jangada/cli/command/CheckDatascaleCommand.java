// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import com.google.protobuf.ByteString;
import io.jangada.cli.client.ClientOptions;
import io.jangada.toolclient.output.CommandFailure;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Writes many keys, and prints how much memory the server at the first endpoint needs for them. */
@Command(name = "datascale", description = "Write many keys, and print how much the first endpoint's memory usage grew. That endpoint must not use TLS.", mixinStandardHelpOptions = true)
final class CheckDatascaleCommand implements Callable<Integer> {
    private static final String MEMORY = "process_resident_memory_bytes ";
    private static final int KEY_BYTES = 512;
    private static final int VALUE_BYTES = 512;
    private static final double BYTES_PER_MEBIBYTE = 1 << 20;

    @Mixin
    private ClientOptions client = new ClientOptions();

    @Mixin
    private CheckedLoad load = new CheckedLoad();

    @Option(names = "--prefix", paramLabel = "PREFIX", defaultValue = "/etcdctl-check-datascale/", description = "Key prefix (default: ${DEFAULT-VALUE}).")
    private String prefix = "";

    @Override
    public Integer call() throws IOException, InterruptedException {
        PutLoad puts = switch (load.size()) {
            case SMALL -> new PutLoad(50, 10_000, Double.MAX_VALUE);
            case MEDIUM -> new PutLoad(200, 100_000, Double.MAX_VALUE);
            case LARGE -> new PutLoad(500, 1_000_000, Double.MAX_VALUE);
            case EXTRA_LARGE -> new PutLoad(1_000, 3_000_000, Double.MAX_VALUE);
        };
        return client.run((etcd, _) -> {
            CheckedLoad.requireNone(etcd, prefix);
            String endpoint = etcd.endpoints().getFirst();
            double before = memoryBytes(endpoint, "before");
            System.out.println("Start data scale check for work load [" + puts.puts()
                    + " key-value pairs, " + (KEY_BYTES + VALUE_BYTES) + " bytes per key-value, "
                    + puts.clients() + " concurrent clients].");
            PutLoad.Result result = puts.run(etcd,
                    number -> CheckedLoad.key(prefix, number, KEY_BYTES),
                    ByteString.copyFrom(new byte[VALUE_BYTES]));
            double after = memoryBytes(endpoint, "after");
            load.cleanUp(etcd, prefix);
            if (!result.errors().isEmpty()) {
                System.out.println("FAIL: too many errors");
                result.errors().forEach((error, times) -> System.out
                        .println("FAIL: ERROR(" + error + ") -> " + times));
                throw CommandFailure.alreadyTold();
            }
            System.out.println("PASS: Approximate system memory used : " + String
                    .format(Locale.ROOT, "%.2f", (after - before) / BYTES_PER_MEBIBYTE) + " MB.");
        });
    }

    private static double memoryBytes(String endpoint, String when) {
        String url = endpoint.contains("://") ? endpoint : "http://" + endpoint;
        try (InputStream metrics = URI.create(url + "/metrics").toURL().openStream()) {
            return new String(metrics.readAllBytes(), StandardCharsets.UTF_8).lines()
                    .filter(line -> line.startsWith(MEMORY))
                    .mapToDouble(line -> Double.parseDouble(line.substring(MEMORY.length())))
                    .findFirst().orElseThrow(() -> unread(when, "the metric is missing"));
        } catch (IOException failed) {
            throw unread(when, String.valueOf(failed.getMessage()));
        }
    }

    private static CommandFailure unread(String when, String why) {
        return CommandFailure.error("could not read process_resident_memory_bytes " + when
                + " the put operations: " + why);
    }
}
