// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.servers;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/** One client of the JSON API, for the first seconds of a cluster. It is curl, which needs no warm-up. Stateless. */
final class JsonPuts {
    private JsonPuts() {}

    /** Puts one value after the other, on one connection. Overwrites {@code scratch}. */
    static Tally run(String url, int seconds, Path scratch)
            throws IOException, InterruptedException {
        Process curl = new ProcessBuilder("curl", "--silent", "--noproxy", "*", "--data",
                "{\"key\":\"YQ==\",\"value\":\"Yg==\"}",
                "--write-out", "%{stderr}%{http_code} %{time_total}\n",
                url + "/v3/kv/put?[1-100000000]")
                .redirectOutput(ProcessBuilder.Redirect.DISCARD).redirectError(scratch.toFile())
                .start();
        try {
            TimeUnit.SECONDS.sleep(seconds);
        } finally {
            curl.destroyForcibly().onExit().join();
        }
        String written = Files.readString(scratch);
        List<String> lines = written.substring(0, written.lastIndexOf('\n') + 1).lines().toList();
        Histogram latencyMicros = new Histogram(3);
        lines.stream().filter(line -> line.startsWith("200 "))
                .forEach(line -> latencyMicros.recordValue(
                        (long) (1e6 * Double.parseDouble(line.substring("200 ".length())))));
        return new Tally(latencyMicros, lines.size() - latencyMicros.getTotalCount(), seconds);
    }
}
