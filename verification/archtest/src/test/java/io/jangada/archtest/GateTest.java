// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.archtest;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code .ci/run} in a small repository, in which stubs stand in for the stages. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs Linux")
@Tag("slow")
class GateTest {
    private static final List<String> SUITES = List.of("tlc", "program", "moves", "backups",
            "older-upgrades",
            "packages", "browser", "examples");
    private static final String ALWAYS = "(thorough & !(tlc|program|moves|backups|older-upgrades))";
    /** The lines of classes are in the form that Surefire 3.6 prints. */
    private static final String MAVEN = """
            echo "$JAVA_HOME: mvn $*"
            for i in $(seq 25); do
              echo "[INFO] Tests run: 1, Failures: 0, Errors: 0, Skipped: 0, Time elapsed: $i.25 s -- in a.Test$i"
            done
            [ ! -e target/meanwhile ] || . target/meanwhile
            [ ! -e target/fail ] || {
              echo "[ERROR] Tests run: 1, Failures: 1, Errors: 0, Skipped: 0, Time elapsed: 1,204 s <<< FAILURE! -- in a.BadIT"
              exit 1
            }
            """;

    @TempDir
    private Path root;

    @BeforeEach
    void createRepository() throws Exception {
        Ran.stub(root.resolve("stubs/mvn"), MAVEN);
        for (String stage : List.of(".ci/tools", ".ci/scripts", ".ci/examples")) {
            Ran.stub(root.resolve(stage), "echo ran " + stage);
        }
        Ran.stub(root.resolve("verification/simulation/fresh-seeds"),
                "echo ran fresh-seeds; [ ! -e target/broken-seed ]");
        Ran.stub(root.resolve("etcd/cli/src/main/dist/lib/find-java.bash"),
                "find_java() { java_home=/jdk; }");
        for (String file : List.of(".ci/run", ".ci/suites.bash", ".ci/stages.bash")) {
            Files.copy(Checkout.ROOT.resolve(file), root.resolve(file),
                    StandardCopyOption.COPY_ATTRIBUTES);
        }
        shell("echo target >.gitignore; mkdir -p docs/spec library target; touch docs/spec/a library/a; git init -q");
        commit();
    }

    @Test
    void withoutARecordNoSuiteIsLeftOut() throws Exception {
        assertThat(leftOut(gate().success())).isEmpty();

        shell("echo tlc 1111111111111111111111111111111111111111 >.ci/passed");
        assertThat(gate().success()).contains("ran .ci/examples",
                "-Plint,thorough,packages,browser",
                "-Dgroups=tlc|program|moves|backups|older-upgrades|" + ALWAYS
                        + "|packages|browser ");
    }

    @Test
    void aChangeOfOtherFilesRunsOnlyThePartsThatAlwaysRun() throws Exception {
        recordAPass();
        shell("echo more >library/a");
        commit();

        String output = gate().success();

        assertThat(leftOut(output)).isEqualTo(SUITES);
        assertThat(output).contains("ran .ci/scripts", "/jdk: mvn -B -ntp verify -Plint,slow,",
                "-Plint,thorough -Dgroups=" + ALWAYS + " ")
                .doesNotContain("ran .ci/examples", "ran fresh-seeds");
    }

    @Test
    void eachKindOfChangeToItsOwnFilesRunsASuite() throws Exception {
        recordAPass();
        for (String change : List.of("echo more >docs/spec/a", "touch docs/spec/new",
                "git mv docs/spec/a library/b")) {
            shell(change);
            assertThat(leftOut(gate().success())).as(change)
                    .isEqualTo(SUITES.subList(1, SUITES.size()));
            commit();
            assertThat(gate().success()).as(change).contains("-Dgroups=tlc|" + ALWAYS + " ");
            assertThat(leftOut(gate().success())).as(change).isEqualTo(SUITES);
            shell("git reset -q --hard HEAD~");
        }
    }

    @Test
    void eachSuiteIsComparedWithItsOwnCommit() throws Exception {
        gate("--all", "tlc", "moves").success();
        String first = head();
        shell("echo more >docs/spec/a; mkdir examples; touch examples/a");
        commit();

        gate("--all", "thorough", "examples").success();

        assertThat(records()).containsExactly("tlc " + first, "moves " + first,
                "examples " + head());
        assertThat(leftOut(gate().success())).containsExactly("moves", "examples");
        assertThat(records()).contains("tlc " + head(), "moves " + first);
    }

    @Test
    void uncommittedChangesMakeNoRecord() throws Exception {
        shell("echo more >library/a");

        gate("--all").success();

        assertThat(root.resolve(".ci/passed")).doesNotExist();
    }

    @Test
    void aChangeDuringTheRunMakesNoRecord() throws Exception {
        shell("echo 'echo more >library/a' >target/meanwhile");

        gate("--all").success();

        assertThat(root.resolve(".ci/passed")).doesNotExist();
    }

    @Test
    void aFailureTakesBackAPassOnTheSameCommit() throws Exception {
        gate("--all", "tlc", "moves").success();
        failThoroughTests();

        assertThat(gate("--all", "tlc").output()).contains("tlc: FAILED");

        assertThat(records()).containsExactly("moves " + head());
    }

    @Test
    void aChangedSuiteThatFailsKeepsItsEarlierCommit() throws Exception {
        recordAPass();
        List<String> before = records();
        shell("echo more >docs/spec/a");
        commit();
        failThoroughTests();

        assertThat(gate().output()).contains("tlc: FAILED");

        assertThat(records()).isEqualTo(before);
    }

    @Test
    void aBrokenSeedFailsTheWholeRun() throws Exception {
        shell("touch target/broken-seed");

        Ran ran = gate("--all");

        assertThat(ran.exitCode()).isOne();
        assertThat(ran.output()).contains("seeds: FAILED");
    }

    @Test
    void aFailedRunStillEndsWithItsStagesAndTwentySlowestClasses() throws Exception {
        shell("touch target/fail");

        Ran ran = gate();

        assertThat(ran.exitCode()).isOne();
        assertThat(ran.output().lines().filter(line -> line.matches(" +\\d+  a\\..*")))
                .hasSize(20).startsWith("   1204  a.BadIT", "     25  a.Test25")
                .endsWith("      7  a.Test7");
        assertThat(ran.output()).doesNotContain("-Plint,thorough").containsPattern(
                "\\d+  tools\n +\\d+  scripts\n +\\d+  build and short tests: FAILED\n +\\d+  in all");
    }

    @Test
    void anUnknownPartIsRefusedBeforeAnyWork() throws Exception {
        assertThat(gate("--all", "short", "mvoes")).satisfies(ran -> {
            assertThat(ran.exitCode()).isEqualTo(2);
            assertThat(ran.output()).contains("\"mvoes\"", "moves").hasLineCount(1);
        });
    }

    /** After a rename, the gate would otherwise leave a changed suite out for ever, or run none of its tests. */
    @Test
    void theFilesAndTagsOfAllSuitesExist() throws Exception {
        NamedTests tests = NamedTests.read();
        for (String suite : SUITES) {
            assertThat(shell(". .ci/suites.bash; own_files " + suite).strip().split(" ", -1))
                    .allSatisfy(file -> assertThat(Checkout.ROOT.resolve(file)).exists()
                            .isNotEqualTo(Checkout.ROOT));
        }
        assertThat(shell(". .ci/suites.bash; echo ${suites[*]}").strip().split(" ", -1))
                .containsExactlyElementsOf(SUITES);
        // A tag of no suite is probably misspelled. The examples have no tag.
        assertThat(tests.find(Pattern.compile("(?<=@Tag\\(\")[^\"]+")).stream()
                .map(found -> found.substring(found.indexOf(' ') + 1)).distinct())
                .containsExactlyInAnyOrderElementsOf(Stream
                        .concat(Stream.of("slow", "thorough"),
                                SUITES.subList(0, SUITES.size() - 1).stream())
                        .toList());
    }

    private void recordAPass() throws Exception {
        gate("--all").success();
        commit();
    }

    private void failThoroughTests() throws Exception {
        shell("echo 'case $* in *-Dgroups=*) exit 1 ;; esac' >target/meanwhile");
    }

    private List<String> records() throws Exception {
        return Files.readAllLines(root.resolve(".ci/passed")).stream()
                .filter(line -> !line.startsWith("#")).toList();
    }

    private String head() throws Exception {
        return shell("git rev-parse HEAD").strip();
    }

    private static List<String> leftOut(String output) {
        return SUITES.stream().filter(suite -> output.contains("left out " + suite + ": "))
                .toList();
    }

    private Ran gate(String... arguments) throws Exception {
        return Ran.in(root,
                Stream.concat(Stream.of("bash", ".ci/run"), Stream.of(arguments)).toList());
    }

    private void commit() throws Exception {
        shell("git add -A; git -c user.name=test -c user.email=test@example.invalid -c commit.gpgSign=false commit -qm next");
    }

    private String shell(String script) throws Exception {
        return Ran.in(root, List.of("bash", "-ec", script)).success();
    }
}
