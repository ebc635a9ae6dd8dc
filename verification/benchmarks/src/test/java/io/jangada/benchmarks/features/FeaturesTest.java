// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.features;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.api.mvcc.KeyValue;
import io.jangada.benchmarks.servers.ProcessorTime;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FeaturesTest {
    private final StringWriter output = new StringWriter();

    /* One row for each kind of client. `report --smoke` runs all features. */
    @Tag("thorough")
    @Test
    void rowsRunWithoutErrors(@TempDir Path folder) {
        List<String> rows = List.of("txn:small", "lease-renew:large", "token-get:small",
                "json-watch:small", "websocket:small", "snapshot:small", "etcdctl-get:small");
        assertThat(measureEtcd(folder, "--rows=" + String.join(",", rows))).as("%s", output)
                .isZero();
        rows.forEach(row -> assertThat(output.toString())
                .containsPattern("(?m)^\\| " + row + " \\| [^|]+ \\| [1-9]"));
        assertThat(folder).isEmptyDirectory();
    }

    @Tag("thorough")
    @Test
    void refusedRequestFailsItsRow(@TempDir Path folder) {
        assertThat(
                measureEtcd(folder, "--rows=lock:small,first-login:small", "--flag=--auth-token="))
                .as("%s", output).isOne();
        assertThat(output.toString()).contains("first-login:small FAILED on etcd", "| lock:small |")
                .doesNotContain("| first-login:small |");
    }

    @Test
    void wrongRangeResponseIsRejected() throws IOException {
        KeyValue a = KeyValue.newBuilder().setKey(ByteString.copyFromUtf8("a")).setModRevision(2)
                .build();
        KeyValue b = a.toBuilder().setKey(ByteString.copyFromUtf8("b")).build();
        RangeRequest last = RangeRequest.newBuilder().setSortOrder(RangeRequest.SortOrder.DESCEND)
                .setLimit(1).build();
        RangeResponse right = RangeResponse.newBuilder().addKvs(b).setCount(2).setMore(true)
                .build();
        RangeOracle.check(last, List.of(a, b), right);
        for (RangeResponse.Builder wrong : List.of(right.toBuilder().setKvs(0, a),
                right.toBuilder().setKvs(0, b.toBuilder().setModRevision(1)),
                right.toBuilder().addKvs(a), right.toBuilder().setCount(1),
                right.toBuilder().setMore(false))) {
            assertThatIOException()
                    .isThrownBy(() -> RangeOracle.check(last, List.of(a, b), wrong.build()));
        }
    }

    @Test
    void summaryLeavesOutCommandsAndNamesTheWorstRowFirst() {
        List<Row> rows = Row.all(1, 100).stream()
                .filter(row -> row.isNamed("get") || row.isNamed("join:small")).toList();
        Table table = new Table(rows, List.of("etcd", "jangada"), new PrintWriter(output));
        long[] micros = {125, 2_000, 9_000};
        for (int i = 0; i < rows.size(); i++) {
            table.add(rows.get(i), "etcd", run(1_000));
            table.add(rows.get(i), "jangada", run(micros[i]));
        }
        table.print(new PrintWriter(output));
        assertThat(output.toString()).contains("of 2 warm rows is 0.50 for CPU time", "above 1: 1.")
                .containsSubsequence("| join:small |", "9.00", "worst rows", "| get:large |",
                        "| get:small |");
    }

    @Test
    void seedChoosesTheSizes() {
        assertThat(sizes(1)).isEqualTo(sizes(1)).isNotEqualTo(sizes(2)).allMatch(size -> size > 0);
    }

    @ParameterizedTest
    @CsvSource({"--rows=txn:huge, txn:huge names no row", "--runs=0, --runs 0 is below 1",
        "--seconds=0, is not above 0", "--keys=99, --keys 99 is below 100",
        "--servers=x, --servers x is not"})
    void badOptionIsNamed(String option, String message) {
        assertThat(features(Stream.of(option))).isEqualTo(2);
        assertThat(output.toString()).contains(message);
    }

    private static List<Integer> sizes(long seed) {
        return Row.all(seed, 20_000).stream().map(Row::size).toList();
    }

    private static Run run(long micros) {
        Histogram latencyMicros = new Histogram(3);
        latencyMicros.recordValue(1);
        return new Run(latencyMicros, new ProcessorTime(micros, Map.of()), 0);
    }

    private int measureEtcd(Path folder, String... options) {
        for (String program : List.of("etcd", "etcdctl", "openssl")) {
            assumeTrue(Stream.of(System.getenv("PATH").split(File.pathSeparator))
                    .anyMatch(bin -> Files.isExecutable(Path.of(bin, program))));
        }
        return features(Stream.concat(Stream.of("--servers=etcd", "--keys=100", "--runs=1",
                "--seconds=0.05", "--settle=0", "--base-port=24890", "--dir=" + folder),
                Stream.of(options)));
    }

    private int features(Stream<String> options) {
        return Features.commandLine().setOut(new PrintWriter(output))
                .setErr(new PrintWriter(output)).execute(options.toArray(String[]::new));
    }
}
