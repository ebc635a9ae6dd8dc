// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.archtest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the list of skipped tests that a build prints at its end. */
class SkippedTestsTest {
    private static final Instant BEGUN = Instant.parse("2026-01-01T12:00:00Z");
    /** In the form that Surefire 3.6 writes. */
    private static final String REPORT = """
            <testsuite>
              <testcase name="passes" classname="io.jangada.SomeTest"/>
              <testcase name="imports(String, Path)[2]" classname="io.jangada.SomeTest">
                <skipped><![CDATA[org.opentest4j.TestAbortedException: Assumption failed: needs etcd
                  at org.junit.jupiter.api.Assumptions.assumeTrue]]></skipped>
              </testcase>
              <testcase name="runsForHours" classname="io.jangada.SomeTest">
                <skipped message="System property [long] does not exist ==&gt; needs -Dlong"/>
              </testcase>
            </testsuite>
            """;

    @Test
    void eachSkippedTestHasALineThatSaysWhatItNeeds(@TempDir Path root) throws IOException {
        write(root, REPORT, BEGUN);

        assertThat(SkippedTests.lines(root, BEGUN)).containsExactly(
                "SomeTest.imports[2]: needs etcd", "SomeTest.runsForHours: needs -Dlong");
    }

    @Test
    void theReportsOfAnEarlierBuildDoNotCount(@TempDir Path root) throws IOException {
        write(root, REPORT, BEGUN.minusSeconds(1));

        assertThat(SkippedTests.lines(root, BEGUN)).isEmpty();
    }

    @Test
    void aTruncatedReportIsNamed(@TempDir Path root) throws IOException {
        write(root, "<testsuite><testcase", BEGUN);

        assertThat(SkippedTests.lines(root, BEGUN)).singleElement().asString()
                .contains("TEST-SomeTest.xml", "malformed");
    }

    private static void write(Path root, String report, Instant time) throws IOException {
        Path folder = Files
                .createDirectories(root.resolve("etcd/cli/target/quick/failsafe-reports"));
        Files.setLastModifiedTime(Files.writeString(folder.resolve("TEST-SomeTest.xml"), report),
                FileTime.from(time));
    }
}
