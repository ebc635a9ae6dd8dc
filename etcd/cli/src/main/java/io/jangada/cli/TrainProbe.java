// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import io.jangada.cli.internal.arguments.RawArguments;
import java.util.List;

/**
 * Makes the calls of probes and scripts without TLS, so that the JVM can record their classes. JDK 25 loads every recorded class at each
 * start, so these calls have a recording of their own, without picocli and TLS. Only {@link TrainClientCommand} runs this program.
 */
public final class TrainProbe {
    private static final List<String> CALLS = List.of("etcdctl endpoint health",
            "endpoint health --endpoints=ENDPOINT --command-timeout 5m", "put key value",
            "get key", "get key --endpoints ENDPOINT --prefix --print-value-only",
            "get key -w json",
            "--user=reader:password get key");

    private TrainProbe() {}

    /** Makes the calls to the members in JANGADA_ENDPOINTS. */
    public static void main(String[] args) {
        String endpoint = System.getenv().getOrDefault("JANGADA_ENDPOINTS", "").split(",", 2)[0];
        for (String call : CALLS) {
            if (Main.run(RawArguments.of(call.replace("ENDPOINT", endpoint).split(" "))) != 0) {
                throw new IllegalStateException(
                        "a command failed during AOT cache training: " + call);
            }
        }
        System.exit(0);
    }
}
