// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Runs scripts against the core, and compares the output byte by byte. Each file is one test. */
class ConformanceTest {
    private static final String HOW_TO_GET_TRACES = "needs etcd's traces, which are optional: run"
            + " \"git clone https://github.com/etcd-io/raft ../etcd-raft\" and"
            + " \"git -C ../etcd-raft checkout cdfbeed3149e\", then add -Dconformance.dir=../etcd-raft";

    /** Our own scripts. Each begins with a comment that tells its story. */
    @TestFactory
    Stream<DynamicTest> scenarios() throws IOException {
        return testsIn(Path.of("src/test/resources/scenarios"));
    }

    /** The test data of etcd's raft library, which are not in this repository. */
    @TestFactory
    Stream<DynamicTest> recordedTraces() throws IOException {
        String named = System.getProperty("conformance.dir");
        return named != null
                ? testsIn(Path.of("../..").resolve(named).toAbsolutePath().normalize())
                : Stream.of(dynamicTest("all traces", () -> abort(HOW_TO_GET_TRACES)));
    }

    private static Stream<DynamicTest> testsIn(Path folder) throws IOException {
        assertThat(folder).isDirectory();
        List<Path> files = ConformanceRunner.files(folder);
        assertThat(files).as("scripts in %s", folder).isNotEmpty();
        return files.stream()
                .map(file -> dynamicTest(folder.relativize(file).toString(), () -> passes(file)));
    }

    private static void passes(Path file) {
        ConformanceRunner.run(file).failure().ifPresent(failure -> fail(file + ":" + failure.line()
                + ": " + failure.summary() + "\n" + failure.difference()));
    }
}
