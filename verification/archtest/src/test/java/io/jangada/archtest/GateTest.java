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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.FieldSource;

/** Runs {@code .ci/run} in a small checkout, in which stubs stand in for the stages. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs Linux")
@Tag("slow")
class GateTest {
    private static final List<String> GATE = List.of("tools", "scripts", "build and tests",
            "short examples");
    /** The tests of these suites have the suite's name as a tag. */
    private static final List<String> TAGGED = List.of("tlc", "program", "moves", "backups",
            "older-upgrades", "packages", "browser", "seeds");
    private static final List<String> SUITES = Stream
            .of(List.of("thorough"), TAGGED, List.of("examples")).flatMap(List::stream)
            .toList();
    /** Each stub prints its call, and fails if that matches a line of the file "failing". */
    private static final String STUB = """
            echo "ran ${0##*/} $*"
            ! echo "${0##*/} $*" | grep -qf failing
            """;

    @TempDir
    private Path root;

    @BeforeEach
    void createCheckout() throws Exception {
        for (String program : List.of("stubs/mvn", ".ci/tools", ".ci/scripts", ".ci/examples",
                "verification/simulation/fresh-seeds")) {
            Ran.stub(root.resolve(program), STUB);
        }
        Ran.stub(root.resolve("etcd/cli/src/main/dist/lib/find-java.bash"),
                "find_java() { java_home=/jdk; }");
        for (String file : List.of(".ci/run", ".ci/stages.bash")) {
            Files.copy(Checkout.ROOT.resolve(file), root.resolve(file),
                    StandardCopyOption.COPY_ATTRIBUTES);
        }
        Files.createFile(root.resolve("failing"));
    }

    @Test
    void theGateRunsItsStagesAndNoSuite() throws Exception {
        String output = run().success();

        assertThat(stages(output)).isEqualTo(GATE);
        assertThat(output).contains("ran tools gate\n", "ran scripts", "ran examples short",
                " verify -Plint,gate,integrations,packages,browser ");
    }

    @ParameterizedTest
    @CsvSource({"^tools gate, tools", "^scripts, scripts", "^mvn, build and tests",
        "^examples, short examples"})
    void aFailedStageEndsTheGate(String call, String stage) throws Exception {
        Files.writeString(root.resolve("failing"), call);

        Ran ran = run("--all");

        assertThat(ran.exitCode()).isOne();
        assertThat(stages(ran.output())).hasSize(GATE.indexOf(stage) + 1)
                .endsWith(stage + ": FAILED");
    }

    @ParameterizedTest
    @CsvSource({"2, 0, AreaIT, +1, 0", "2, 1, AreaIT, +1, 1", "0, 0, AreaIT, +1, 1",
        "2, 0, OtherAreaIT, +1, 1", "2, 0, AreaIT, -1, 1"})
    void theGatePassesOnlyIfItsOwnTestsRan(int tests, int skipped, String reported,
            String hoursFromNow, int exitCode) throws Exception {
        Files.writeString(root.resolve("AreaIT.java"), "@Tag(\"gate\") class AreaIT {}");
        Ran.stub(root.resolve("stubs/mvn"),
                """
                        report=target/TEST-a.%s.xml
                        echo '<testsuite time="1" tests="%d" errors="0" skipped="%d" failures="0">' >$report
                        touch -d '%s hour' $report
                        """
                        .formatted(reported, tests, skipped, hoursFromNow));

        Ran ran = run();

        assertThat(ran.exitCode()).isEqualTo(exitCode);
        assertThat(ran.output().contains("needs all tests of AreaIT")).isEqualTo(exitCode != 0);
    }

    @ParameterizedTest
    @CsvSource({"3.4.23, 0", "3.7.1, 0", "3.5.16, 1", "3.6.4, 1"})
    void theGateRefusesAnUnfitEtcdBeforeItBuilds(String version, int exitCode) throws Exception {
        Path folder = root.resolve("programs");
        for (String program : List.of("npm", "shellcheck", "chromium", "etcdctl", "curl", "python3",
                "strace", "xz", "helm", "actionlint", "ruff", "micromamba", "touch")) {
            Ran.stub(folder.resolve(program), "");
        }
        for (String program : List.of("bash", "sed", "xargs", "echo", "rm")) {
            Files.copy(Path.of("/bin", program), folder.resolve(program),
                    StandardCopyOption.COPY_ATTRIBUTES);
        }
        Ran.stub(folder.resolve("etcd"), "echo 'etcd Version: " + version + "'");

        Ran ran = Ran.in(root, List.of("env", "PATH=" + folder, "XDG_CACHE_HOME=" + root, "bash",
                Checkout.ROOT.resolve(".ci/tools").toString(), "gate"));

        assertThat(ran.exitCode()).as(ran.output()).isEqualTo(exitCode);
        assertThat(ran.output().contains("found only " + version)).isEqualTo(exitCode != 0);
    }

    /** A class that loses this tag moves into a suite, and the gate would still pass. */
    @Test
    void theGateHasATestOfEachArea() throws Exception {
        assertThat(NamedTests.read().find(Pattern.compile("@Tag\\(\"gate\"\\)")).stream()
                .map(found -> found.replaceFirst("\\W.*", ""))).contains("SimulationTest", "TlsIT",
                        "KillsIT", "UpgradeIT", "DisasterDrillIT", "MoveIT", "DifferentialIT",
                        "ChartIT", "ConsolePageTest");
    }

    @Test
    void theSummaryRepeatsTheSkippedTests() throws Exception {
        Ran.stub(root.resolve("stubs/mvn"),
                """
                        printf 'Tests that skipped themselves: 1\\n  SomeTest.mounts: needs root\\n[INFO] Done\\n'
                        """);

        assertThat(run().success().lines().dropWhile(line -> !line.startsWith("ran examples")))
                .contains("  SomeTest.mounts: needs root").doesNotContain("[INFO] Done");
    }

    @Test
    void namedSuitesShareOneBuild() throws Exception {
        String output = run("moves", "examples").success();

        assertThat(stages(output)).containsExactly("tools", "build", "moves", "examples");
        assertThat(output).contains("ran tools moves examples", " -Dgroups=moves ",
                "ran examples all");
    }

    @Test
    void allRunsTheGateAndEveryThoroughTest() throws Exception {
        String output = run("--all").success();

        assertThat(stages(output))
                .isEqualTo(
                        Stream.of(GATE, List.of("build"), SUITES).flatMap(List::stream).toList());
        assertThat(output).contains("-Dgroups=thorough & !(" + String.join("|", TAGGED) + ") ")
                .contains(TAGGED.stream().map(tag -> " -Dgroups=" + tag + " ").toList());
    }

    @ParameterizedTest
    @FieldSource("SUITES")
    void aFailedSuiteFailsTheRunButStopsNoOther(String suite) throws Exception {
        Files.writeString(root.resolve("failing"),
                "groups=%1$s \n^%1$s all".formatted(suite));

        Ran ran = run("--all");

        assertThat(ran.exitCode()).isOne();
        assertThat(stages(ran.output())).hasSize(GATE.size() + 1 + SUITES.size())
                .filteredOn(stage -> stage.endsWith("FAILED")).containsExactly(suite + ": FAILED");
    }

    @Test
    void aFreshSeedThatFailsFailsItsSuite() throws Exception {
        Files.writeString(root.resolve("failing"), "^fresh-seeds");

        assertThat(stages(run("seeds").output())).endsWith("seeds: FAILED");
    }

    @Test
    void ctrlCStartsNoFurtherSuite() throws Exception {
        Ran.stub(root.resolve("stubs/mvn"), """
                trap 'exit 130' INT
                case "$*" in *groups=moves*) kill -INT 0 ;; esac
                """);

        // The signal goes to a process group, so the run needs its own.
        Ran ran = Ran.in(root, List.of("setsid", "--wait", "env", "--default-signal=INT", "bash",
                ".ci/run", "moves", "tlc"));

        assertThat(ran.exitCode()).isEqualTo(130);
        assertThat(ran.output()).contains("stage: moves").doesNotContain("stage: tlc");
    }

    @Test
    void noSuiteInheritsTheFailuresOfAnEarlierRun() throws Exception {
        Path summary = Files.createDirectories(root.resolve("etcd/cli/target/failsafe-reports"))
                .resolve("failsafe-summary.xml");
        Files.createFile(summary);

        run("browser").success();

        assertThat(summary).doesNotExist();
    }

    @Test
    void aFailedRunStillEndsWithItsTwentySlowestClasses() throws Exception {
        Ran.stub(root.resolve("stubs/mvn"),
                """
                        for i in $(seq 25); do printf '%s.25\\t10.00\\ta.Test%s\\n' "$i" "$i"; done >>target/gate/classes.tsv
                        exit 1
                        """);

        assertThat(run().output().lines().filter(line -> line.contains("a.Test"))).hasSize(20)
                .startsWith("     25      10      15  a.Test25")
                .endsWith("      6      10       0  a.Test6");
    }

    @ParameterizedTest
    @CsvSource({"moves mvoes, mvoes", "--all moves, --all", "gate, gate"})
    void anUnknownSuiteIsRefusedBeforeAnyWork(String arguments, String unknown) throws Exception {
        Ran ran = run(arguments.split(" ", -1));

        assertThat(ran.exitCode()).isEqualTo(2);
        assertThat(ran.output()).contains('"' + unknown + '"', String.join(" ", SUITES))
                .doesNotContain("ran ");
    }

    /** A tag of no suite is probably misspelled, and a suite without its tag would pass without a test. */
    @Test
    void theTestsHaveTheTagsOfTheSuites() throws Exception {
        assertThat(NamedTests.read().find(Pattern.compile("(?<=@Tag\\(\")[^\"]+")).stream()
                .map(found -> found.substring(found.indexOf(' ') + 1)).distinct())
                .containsExactlyInAnyOrderElementsOf(Stream
                        .concat(Stream.of("slow", "thorough", "gate"), TAGGED.stream()).toList());
    }

    /** Only the gate and that tag's suite build these folders, so no other suite would run their thorough tests. */
    @ParameterizedTest
    @CsvSource({"packages, packages", "verification/console-test, browser", "integrations, gate"})
    void theThoroughTestsOfOptionalModulesHaveTheirTag(String folder, String tag) throws Exception {
        try (Stream<Path> files = Files.walk(Checkout.ROOT.resolve(folder))) {
            assertThat(files.filter(file -> file.toString().matches(".*/src/test/.*\\.(java|kt)")))
                    .isNotEmpty().allSatisfy(file -> {
                        if (Files.readString(file).contains("@Tag(\"thorough\")")) {
                            assertThat(file).content().contains("@Tag(\"" + tag + "\")");
                        }
                    });
        }
    }

    @Test
    void theGuideSaysWhenToRunEachSuite() throws Exception {
        assertThat(Files.readString(Checkout.ROOT.resolve("CONTRIBUTING.md")))
                .contains(SUITES.stream().map(suite -> "`.ci/run " + suite + "`").toList());
    }

    /** The names in the summary's table of stages. */
    private static List<String> stages(String output) {
        return output.lines().dropWhile(line -> !line.endsWith("waiting  stage")).skip(1)
                .map(line -> line.replaceFirst("( +\\d+){3} +", ""))
                .takeWhile(name -> !name.equals("in all")).toList();
    }

    private Ran run(String... arguments) throws Exception {
        return Ran.in(root,
                Stream.concat(Stream.of("bash", ".ci/run"), Stream.of(arguments)).toList());
    }
}
