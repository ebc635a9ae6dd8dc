// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.archtest;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests {@code verification/campaign}, and the verdict of {@code fresh-seeds}. It runs no campaign. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs Linux")
class CampaignScriptTest {

    /** Maven would report a success for a class that is gone, and would ignore a property that no test reads. */
    @Tag("slow")
    @Test
    void eachCampaignNamesProgramsClassesAndPropertiesThatExist() throws Exception {
        NamedTests tests = NamedTests.read();
        List<String> heads = campaign("--help").success().lines()
                .filter(line -> line.matches("[a-z-]+( .*)?")).toList();
        assertThat(heads).contains("upgrades [--runs 30] [--seed 1]", "regressions");
        for (String head : heads) {
            String allOptions = head.replaceAll("[\\[\\]]", "").replace("etcd VALUE", "etcd sh")
                    .replace("VALUE", "1");
            List<String> command = campaign(allOptions + " --show").success().lines().toList();
            if (!command.getFirst().equals("mvn")) {
                assertThat(Checkout.ROOT.resolve(command.getFirst())).isExecutable();
            }
            command.forEach(word -> assertKnown(word, tests));
        }
    }

    private static void assertKnown(String word, NamedTests tests) {
        assertThat(word).doesNotContain("{");
        String[] parts = word.split("=", 2);
        if (word.startsWith("-Djangada.")) {
            assertThat(tests.find(Pattern.compile('"' + parts[0].substring(2) + '"'))).as(word)
                    .isNotEmpty();
        } else if (word.matches("-D(it\\.)?test=.*") && !parts[1].equals("none")) {
            for (String name : parts[1].split(",", -1)) {
                assertThat(tests.find(Pattern.compile("class " + name.replace("*", "\\w*") + " ")))
                        .as(word).isNotEmpty();
            }
        }
    }

    @Test
    void optionsReplaceTheDefaults() throws Exception {
        assertThat(campaign("answers --runs 7 --show").success().lines())
                .contains("-Djangada.requests=7", "-Djangada.seed=1")
                .noneMatch(word -> word.contains("jangada.etcd"));
        assertThat(campaign("answers --seed=0 --etcd ./jangada --show").success().lines())
                .contains("-Djangada.requests=20000", "-Djangada.seed=0",
                        "-Djangada.etcd=" + Checkout.ROOT + "/./jangada");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            upgrade                    | no campaign "upgrade"; the campaigns are: seeds
            upgrades --runs 0          | from 1 to 999999999, not "0"
            upgrades --seed x          | at most 18 digits, not "x"
            upgrades --runs 1 --runs 2 | --runs is given twice
            upgrades --etcd sh         | upgrades has no option "--etcd"
            upgrades 30                | upgrades has no option "30"
            imports                    | imports needs --etcd
            imports --etcd /no/etcd    | must be a program, not "/no/etcd"
            """)
    void wrongArgumentsAreRefused(String arguments, String error) throws Exception {
        Ran ran = campaign(arguments + " --show");

        assertThat(ran.exitCode()).isEqualTo(2);
        assertThat(ran.output()).contains(error).hasLineCount(1);
    }

    @Test
    void freshSeedsEndsWithTheStatusOfTheSimulator(@TempDir Path folder) throws Exception {
        for (int status : List.of(0, 1, 137)) {
            assertThat(freshSeeds(folder, "exit " + status).exitCode()).isEqualTo(status);
        }
        assertThat(Files.readString(folder.resolve("arguments"))).contains("--time 30s");
    }

    private static Ran freshSeeds(Path folder, String simulator) throws Exception {
        Ran.stub(folder.resolve("stubs/simulator"), "echo \"$@\" >arguments\n" + simulator);
        return Ran.in(folder, List.of(
                Checkout.ROOT.resolve("verification/simulation/fresh-seeds").toString(),
                "simulator"));
    }

    private static Ran campaign(String arguments) throws Exception {
        return Ran.in(Checkout.ROOT, Stream.concat(Stream.of("bash", "verification/campaign"),
                Stream.of(arguments.split(" ", -1))).toList());
    }
}
