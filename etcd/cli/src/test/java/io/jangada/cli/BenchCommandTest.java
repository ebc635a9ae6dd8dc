// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.jangada.harness.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code jangada bench} with a real member. The member's revision tells how many writes a run has made. */
@Tag("slow")
class BenchCommandTest {
    private static final int RUNS_MAX = 20;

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

    /**
     * Repeats a run until its result is complete, and returns the last result. A run lasts one second, so a machine that stalls can spoil it.
     */
    private static <T> T undisturbed(Callable<T> run, Predicate<T> isComplete) throws Exception {
        T result = run.call();
        for (int i = 1; i < RUNS_MAX && !isComplete.test(result); i++) {
            result = run.call();
        }
        return result;
    }

    private static long count(JsonObject run, String name) {
        return run.get(name).getAsLong();
    }

    /** The number of ranges that the member has received. */
    private static long ranges(ServerHere server) throws IOException {
        try (InputStream metrics = URI.create(server.endpoint() + "/metrics").toURL()
                .openConnection(Proxy.NO_PROXY).getInputStream()) {
            return new String(metrics.readAllBytes(), StandardCharsets.UTF_8).lines()
                    .filter(line -> line
                            .startsWith("grpc_server_started_total{grpc_method=\"Range\""))
                    .mapToLong(line -> (long) Double
                            .parseDouble(line.substring(line.lastIndexOf(' '))))
                    .sum();
        }
    }

    @Test
    void fixedRateCountsEveryRequestThatWasDue() throws Exception {
        try (ServerHere server = new ServerHere(folder)) {
            JsonObject run = undisturbed(
                    () -> json(server
                            .output(bench("put", "--rate=50", "--in-flight=1", "-w", "json"))),
                    one -> count(one, "completed") + count(one, "unanswered") >= 49);
            long completed = count(run, "completed");
            // A slow machine leaves some unanswered, which may include requests that were due after the measured second.
            assertThat(completed).isLessThanOrEqualTo(51).isLessThanOrEqualTo(writes(server));
            assertThat(completed + count(run, "unanswered")).isGreaterThanOrEqualTo(49);
            assertThat(server.output("get", "", "--prefix")).as("the keys are deleted").isEmpty();
        }
    }

    /** The report of a run, and the requests that the member has received in it. */
    private record Served(JsonObject run, long writes, long ranges) {}

    private static Served serve(ServerHere server, String operation) throws IOException {
        long writes = writes(server);
        long ranges = ranges(server);
        JsonObject run = json(
                server.output(bench(operation, "--rate=100", "--keep-keys", "--json")));
        long rangesOfRun = ranges(server) - ranges;
        return new Served(run, writes(server) - writes, rangesOfRun);
    }

    /* The command also sends requests before and after the measured second. A slow machine makes that time longer, so only shares count. */
    @Tag("thorough")
    @ParameterizedTest
    @CsvSource({"range, 20, 0, 0", "serializable, 20, 0, 0", "put, 0, 90, 100", "txn, 20, 90, 100",
        "mixed, 20, 1, 30"})
    void eachOperationWritesItsShare(String operation, long preloaded, double percentMin,
            double percentMax) throws Exception {
        try (ServerHere server = new ServerHere(folder)) {
            Served served = undisturbed(() -> serve(server, operation),
                    one -> count(one.run(), "completed") >= 99);
            JsonObject run = served.run();
            assertThat(run.get("operation").getAsString()).isEqualTo(operation);
            assertThat(count(run, "completed")).isBetween(99L, 101L);
            assertThat(run.getAsJsonObject("errors").keySet()).isEmpty();
            long writes = served.writes() - preloaded;
            long requests = writes + served.ranges();
            assertThat(requests).as("with the range that awaits the member")
                    .isGreaterThan(count(run, "completed"));
            assertThat(100.0 * writes / requests).as("%s", served).isBetween(percentMin,
                    percentMax);
        }
    }

    @Tag("thorough")
    @Test
    void watchCountsAnEventForEachWatcherAndPut() throws Exception {
        try (ServerHere server = new ServerHere(folder)) {
            JsonObject run = undisturbed(
                    () -> json(
                            server.output(bench("watch", "--rate=100", "--watchers=7", "--json"))),
                    one -> count(one, "completed") >= 7 * 99 && count(one, "unanswered") == 0);
            assertThat(count(run, "completed")).isBetween(7 * 99L, 7 * 101L);
            assertThat(count(run, "unanswered")).isZero();
            assertThat(run.get("p50_ms").getAsDouble()).isGreaterThan(0.01);
        }
    }

    @Tag("thorough")
    @Test
    void eachNumberOfClientsIsARowAndAPoint() throws Exception {
        try (ServerHere server = new ServerHere(folder.resolve("data"))) {
            server.addRoot();
            Path plot = folder.resolve("plot.html");
            Pattern rows = Pattern
                    .compile("put +│ +1 client +│ +[1-9].* none(?s:.*)4 clients +│ +[1-9].* none");
            assertThat(undisturbed(
                    () -> server.output(bench("--user=root:r", "--clients=1,4", "--plot=" + plot)),
                    rows.asPredicate())).containsPattern(rows);
            assertThat(Files.readString(plot)).contains("\"load\":\"4 clients\"", "var uPlot=")
                    .doesNotContain("/*RESULTS*/", "src=\"http");
        }
    }

    @Tag("thorough")
    @Test
    void refusalsAreCountedAndDoNotStopTheRun() throws Exception {
        try (ServerHere server = new ServerHere(folder, "--max-request-bytes=1000")) {
            JsonObject run = undisturbed(
                    () -> json(server.output(bench("--clients=1", "--value-bytes=2000", "--json"))),
                    one -> refusals(one) > 1);
            assertThat(count(run, "completed")).isZero();
            assertThat(refusals(run)).isGreaterThan(1);
        }
    }

    private static long refusals(JsonObject run) {
        JsonObject errors = run.getAsJsonObject("errors");
        return errors.has("INVALID_ARGUMENT") ? count(errors, "INVALID_ARGUMENT") : 0;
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
        assertThat(result.output()).contains(endpoint + " did not become available")
                .hasLineCount(1);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --clients=4,0           | --clients is 0, must be from 1 to 1000000
            --rate=NaN              | --rate is NaN, must be above 0
            delete                  | the operation is "delete", must be one of [put,
            watch --value-bytes=7   | --value-bytes is 7, must be from 8 to 1048576
            --plot=/no/such/folder  | cannot write the --plot file /no/such/folder:
            """)
    void senselessOptionsAreRefusedWithTheirLimits(String options, String line) {
        Program.Result result = Program.here(bench(options.split(" ", -1)));
        assertThat(result.exitCode()).isEqualTo(128);
        assertThat(result.output()).contains(line).hasLineCount(1);
    }
}
