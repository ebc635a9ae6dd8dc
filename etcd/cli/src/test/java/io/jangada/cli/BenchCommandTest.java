// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.jangada.network.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code jangada bench} with a real member. The member's revision tells how many writes a run has made. */
class BenchCommandTest {
    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it.
    private Path folder;

    private static String[] bench(String... more) {
        List<String> all = new ArrayList<>(
                List.of("bench", "--warm-up=0", "--duration=1", "--keys=20"));
        all.addAll(List.of(more));
        return all.toArray(new String[0]);
    }

    private static JsonObject json(String text) {
        return JsonParser.parseString(text).getAsJsonObject();
    }

    private static long writes(ServerHere server) {
        return json(server.output("get", "any", "-w", "json")).getAsJsonObject("header")
                .get("revision").getAsLong() - 1;
    }

    @Test
    void fixedRateCountsEveryRequestThatWasDue() throws Exception {
        try (ServerHere server = new ServerHere(folder)) {
            JsonObject run = json(
                    server.output(bench("put", "--rate=50", "--in-flight=1", "-w", "json")));
            long completed = run.get("completed").getAsLong();
            // A slow machine leaves some unanswered, which may include requests that were due after the measured second.
            assertThat(completed).isLessThanOrEqualTo(51).isLessThanOrEqualTo(writes(server));
            assertThat(completed + run.get("unanswered").getAsLong()).isGreaterThanOrEqualTo(49);
            assertThat(server.output("get", "", "--prefix")).as("the keys are deleted").isEmpty();
        }
    }

    @Tag("thorough")
    @ParameterizedTest
    @CsvSource({"range, 20, 20", "serializable, 20, 20", "put, 99, 9999", "txn, 119, 9999",
        "mixed, 21, 99"})
    void eachOperationWritesItsShare(String operation, long writesMin, long writesMax)
            throws Exception {
        try (ServerHere server = new ServerHere(folder)) {
            JsonObject run = json(
                    server.output(bench(operation, "--rate=100", "--keep-keys", "--json")));
            assertThat(run.get("operation").getAsString()).isEqualTo(operation);
            assertThat(run.get("completed").getAsLong()).isBetween(99L, 101L);
            assertThat(run.getAsJsonObject("errors").keySet()).isEmpty();
            assertThat(writes(server)).isBetween(writesMin, writesMax);
        }
    }

    @Tag("thorough")
    @Test
    void watchCountsAnEventForEachWatcherAndPut() throws Exception {
        try (ServerHere server = new ServerHere(folder)) {
            JsonObject run = json(
                    server.output(bench("watch", "--rate=100", "--watchers=7", "--json")));
            assertThat(run.get("completed").getAsLong()).isBetween(7 * 99L, 7 * 101L);
            assertThat(run.get("unanswered").getAsLong()).isZero();
            assertThat(run.get("p50_ms").getAsDouble()).isGreaterThan(0.01);
        }
    }

    @Tag("thorough")
    @Test
    void eachNumberOfClientsIsARowAndAPoint() throws Exception {
        try (ServerHere server = new ServerHere(folder.resolve("data"))) {
            server.addRoot();
            Path plot = folder.resolve("plot.html");
            assertThat(server.output(
                    bench("--user=root:r", "--clients=1,4", "--duration=6", "--plot=" + plot)))
                    .containsPattern("put +│ +1 client +│ +[1-9].* none")
                    .containsPattern("4 clients +│ +[1-9].* none");
            assertThat(Files.readString(plot)).contains("\"load\":\"4 clients\"", "var uPlot=")
                    .doesNotContain("/*RESULTS*/", "src=\"http");
        }
    }

    @Tag("thorough")
    @Test
    void refusalsAreCountedAndDoNotStopTheRun() throws Exception {
        try (ServerHere server = new ServerHere(folder, "--max-request-bytes=1000")) {
            JsonObject run = json(server
                    .output(bench("--clients=1", "--value-bytes=2000", "--duration=6", "--json")));
            assertThat(run.get("completed").getAsLong()).isZero();
            assertThat(run.getAsJsonObject("errors").get("INVALID_ARGUMENT").getAsLong())
                    .isGreaterThan(1);
        }
    }

    @Test
    void keysThatExistAreLeftAlone() throws Exception {
        try (ServerHere server = new ServerHere(folder)) {
            server.output("put", "mine/000000000001", "precious");
            Program.Result refused = server.run(bench("--prefix=mine/"));
            assertThat(refused.exitCode()).isEqualTo(3);
            assertThat(refused.output()).contains("\"mine/\" has keys");
            assertThat(writes(server)).isOne();
        }
    }

    @Test
    void aServerThatIsAwayIsNamedInOneLine() throws Exception {
        String endpoint = "127.0.0.1:" + FreePorts.reserve(1).getFirst();
        Program.Result result = Program
                .here(bench("--endpoints=" + endpoint, "--await=0", "--command-timeout=100ms"));
        assertThat(result.exitCode()).isOne();
        assertThat(result.output()).contains(endpoint + " does not serve").hasLineCount(1);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --clients=4,0           | --clients is 0, not from 1 to 1000000
            --rate=NaN              | --rate is NaN, must be above 0
            delete                  | the operation is "delete", not one of [put,
            watch --value-bytes=7   | --value-bytes is 7, not from 8 to 1048576
            --plot=/no/such/folder  | --plot is /no/such/folder, which cannot be written
            """)
    void senselessOptionsAreRefusedWithTheirLimits(String options, String line) {
        Program.Result result = Program.here(bench(options.split(" ", -1)));
        assertThat(result.exitCode()).isEqualTo(128);
        assertThat(result.output()).contains(line).hasLineCount(1);
    }
}
