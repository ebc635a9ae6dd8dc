// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.servers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ComparisonTest {
    private final StringWriter output = new StringWriter();

    /* Checks the client, the watchers' count of events, and the tables against a real server. */
    @Tag("thorough")
    @Test
    void workloadsRunWithoutErrors(@TempDir Path folder) {
        assumeInstalled("etcd");
        assertThat(compare("--servers=etcd", "--members=1", "--runs=1", "--seconds=1",
                "--warm-up=0", "--settle=0", "--dir=" + folder,
                "--workloads=new:4,kubernetes:4,watch:20/s")).as("%s", output).isZero();
        for (String workload : List.of("new:4", "kubernetes:4", "watch:20/s")) {
            assertThat(output.toString()).containsPattern(
                    "(?m)^\\| 1 \\| " + workload + " \\| etcd \\| [1-9].* \\| 0 \\|$");
        }
        assertThat(folder).isEmptyDirectory();
    }

    @Tag("thorough")
    @Test
    void deployedListsReturnWhatUpdatesWrote(@TempDir Path folder) {
        assertThat(compareDeployed(folder, "--workloads=update:4,list:2,page:2,putpage:2,idle"))
                .as("%s", output)
                .isZero();
        assertThat(output.toString())
                .containsPattern("(?m)^\\| 1 \\| list:2 objects \\| \\d+ \\|$")
                .contains("| page:2 objects |", "| putpage:2 objects |", "| idle objects |");
        assertThat(folder).isEmptyDirectory();
    }

    @Tag("thorough")
    @Test
    void refusedRequestFailsTheDeployedComparison(@TempDir Path folder) {
        assertThat(compareDeployed(folder, "--flag=--max-txn-ops=1")).isOne();
        assertThat(output.toString()).contains("in the fill: gRPC status 3")
                .doesNotContain("Medians");
    }

    @Test
    void meanStorageCostReplacesTheMeasuredOne() {
        ProcessorTime charged = new ProcessorTime(100,
                Map.of("1", new ProcessorTime.OfThread(1, "apply", 70),
                        "2", new ProcessorTime.OfThread(1, "rocksdb:low", 20), "3",
                        new ProcessorTime.OfThread(1, "rocksdb:high", 10)))
                .withStorageMicros(50);
        assertThat(charged.micros()).isEqualTo(120);
        assertThat(charged.storageMicros()).isEqualTo(50);
    }

    @ParameterizedTest
    @CsvSource({"1, 10000, 1200", "1, 0, 1200", "1, 50000, 50000", "2, 10000, 10000"})
    void coarseClockCountsOnlyIfAThreadHasExited(String threadId, long coarseMicros, long micros) {
        var before = new ProcessorTime(0, Map.of("1", new ProcessorTime.OfThread(1, "apply", 34)));
        var after = new ProcessorTime(coarseMicros,
                Map.of(threadId, new ProcessorTime.OfThread(1, "apply", 1_234)));
        assertThat(after.since(before).micros()).isEqualTo(micros);
    }

    @ParameterizedTest
    @CsvSource({"--workloads=put:0, put:0 is not", "--workloads=get:1, get:1 is not",
        "--runs=0, --runs 0 is below 1", "--servers=x, --servers x is not",
        "--workloads=list:1, list:1 needs --deployed", "--values=random, --values needs --deployed",
        "--deployed --workloads=new:1, new:1 does not work with --deployed",
        "--round-trips=2, --round-trips needs --deployed",
        "--deployed --round-trips=-1, --round-trips -1 is below 0",
        "--deployed --control-plane=1 --workloads=idle, --control-plane does not work with",
        "--deployed --keys=549, --keys 549 is below 550"})
    void badOptionIsNamed(String option, String message) {
        assertThat(compare(option.split(" "))).isEqualTo(2);
        assertThat(output.toString()).contains(message);
    }

    @ParameterizedTest
    @CsvSource({"C2 CompilerThre, compilers", "apply-3a81273c6, apply", "clients-2-1, clients",
        "watch-m0, watch", "GC Thread#1, GC Thread",
        "raft-background, raft-background"})
    void threadsThatDoTheSameWorkShareAName(String name, String kind) {
        assertThat(ProcessorTime.kind(name)).isEqualTo(kind);
    }

    private int compareDeployed(Path folder, String option) {
        assumeInstalled("etcd");
        assumeInstalled("openssl");
        return compare("--deployed", "--servers=etcd", "--members=1", "--keys=550",
                "--values=objects", "--light-seconds=1", "--runs=1", "--seconds=1",
                "--warm-up=0", "--settle=0", "--dir=" + folder, option);
    }

    private static void assumeInstalled(String program) {
        assumeTrue(Stream.of(System.getenv("PATH").split(File.pathSeparator))
                .anyMatch(bin -> Files.isExecutable(Path.of(bin, program))));
    }

    private int compare(String... options) {
        return Compare.commandLine().setOut(new PrintWriter(output)).setErr(new PrintWriter(output))
                .execute(options);
    }
}
