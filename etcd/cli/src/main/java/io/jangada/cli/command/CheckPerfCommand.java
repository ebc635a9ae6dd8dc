// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import com.google.protobuf.ByteString;
import io.jangada.cli.client.ClientOptions;
import io.jangada.toolclient.output.CommandFailure;
import java.io.IOException;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Writes for a minute, and prints whether the cluster kept up. */
@Command(name = "perf", description = "Write for a minute, and check whether the cluster keeps up.", mixinStandardHelpOptions = true)
final class CheckPerfCommand implements Callable<Integer> {
    private static final int SECONDS = 60;
    private static final int KEY_BYTES = 256;
    private static final int VALUE_BYTES = 1024;
    private static final double THROUGHPUT_MIN = 0.9;
    private static final double SLOWEST_SECONDS_MAX = 0.5;
    private static final double DEVIATION_SECONDS_MAX = 0.1;

    @Mixin
    private ClientOptions client = new ClientOptions();

    @Mixin
    private CheckedLoad load = new CheckedLoad();

    @Option(names = "--prefix", paramLabel = "PREFIX", defaultValue = "/etcdctl-check-perf/", description = "Key prefix (default: ${DEFAULT-VALUE}).")
    private String prefix = "";

    @Override
    public Integer call() throws IOException, InterruptedException {
        PutLoad puts = switch (load.size()) {
            case SMALL -> load(50, 150);
            case MEDIUM -> load(200, 1_000);
            case LARGE -> load(500, 8_000);
            case EXTRA_LARGE -> load(1_000, 15_000);
        };
        return client.run((etcd, _) -> {
            CheckedLoad.requireNone(etcd, prefix);
            PutLoad.Result result = puts.run(etcd,
                    number -> CheckedLoad.key(prefix, number, KEY_BYTES),
                    ByteString.copyFrom(new byte[VALUE_BYTES]));
            load.cleanUp(etcd, prefix);
            if (!passes(result, puts.perSecond())) {
                System.out.println("FAIL");
                throw CommandFailure.alreadyTold();
            }
            System.out.println("PASS");
        });
    }

    private static PutLoad load(int clients, int perSecond) {
        return new PutLoad(clients, (long) SECONDS * perSecond, perSecond);
    }

    private static boolean passes(PutLoad.Result result, double wanted) {
        if (!result.errors().isEmpty()) {
            System.out.println("FAIL: too many errors");
            result.errors().forEach((error, times) -> System.out
                    .println("FAIL: ERROR(" + error + ") -> " + times));
        }
        boolean isQuick = result.perSecond() / wanted > THROUGHPUT_MIN;
        System.out.println((isQuick ? "PASS: Throughput is " : "FAIL: Throughput too low: ")
                + ((int) result.perSecond() + 1) + " writes/s");
        boolean isSteady = tell(result.slowestSeconds(), SLOWEST_SECONDS_MAX,
                "PASS: Slowest request took ", "Slowest request took too long: ");
        boolean isEven = tell(result.deviationSeconds(), DEVIATION_SECONDS_MAX,
                "PASS: Stddev is ", "Stddev too high: ");
        return isQuick && isSteady && isEven && result.errors().isEmpty();
    }

    private static boolean tell(double seconds, double max, String good, String bad) {
        System.out.println((seconds > max ? bad : good)
                + String.format(Locale.ROOT, "%.6fs", seconds));
        return seconds <= max;
    }
}
