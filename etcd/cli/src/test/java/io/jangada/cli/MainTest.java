// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.server.config.Versions;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MainTest {
    private final PrintStream realOut = System.out;
    private final PrintStream realErr = System.err;
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    MainTest() {
        System.setOut(new PrintStream(out, true, StandardCharsets.UTF_8));
        System.setErr(new PrintStream(err, true, StandardCharsets.UTF_8));
    }

    @AfterEach
    void restore() {
        System.setOut(realOut);
        System.setErr(realErr);
    }

    @Test
    void versionIsTheSameAsOnTheServer() {
        for (String argument : new String[]{"version", "--version", "-version"}) {
            out.reset();
            assertThat(Main.run(new String[]{argument})).as(argument).isZero();
            assertThat(out.toString(StandardCharsets.UTF_8)).as(argument)
                    .startsWith("etcd Version: " + Versions.ETCD + System.lineSeparator());
        }
    }

    @Test
    void serverCommandHandlesItsOwnErrors() {
        for (String argument : new String[]{"--version", "-version=true"}) {
            out.reset();
            assertThat(Main.run(new String[]{"server", argument})).as(argument).isZero();
            assertThat(out.toString(StandardCharsets.UTF_8)).as(argument)
                    .startsWith("etcd Version: " + Versions.ETCD + System.lineSeparator());
        }
        out.reset();
        assertThat(Main.run(new String[]{"server", "-h"})).isZero();
        assertThat(out.toString(StandardCharsets.UTF_8)).contains("--unsafe-no-fsync");
        assertThat(Main.run(new String[]{"server", "start"})).isEqualTo(1);
        assertThat(err.toString(StandardCharsets.UTF_8))
                .isEqualTo("jangada: \"start\" is not a valid flag" + System.lineSeparator());
    }

    @Test
    void etcdctlAndEtcdutlHaveTheirOwnCommands() {
        for (String program : List.of("etcdctl", "etcdutl")) {
            out.reset();
            assertThat(Main.run(new String[]{program, "version"})).isZero();
            assertThat(out.toString(StandardCharsets.UTF_8))
                    .isEqualToNormalizingNewlines(program + " version: "
                            + Versions.ETCD + "\nAPI version: " + Versions.API + "\n");
        }
        assertThat(Main.run(new String[]{"etcdutl", "get", "k"})).isEqualTo(1);
        assertThat(err.toString(StandardCharsets.UTF_8)).isEqualToNormalizingNewlines(
                "Error: unknown command \"get\" for \"etcdutl\" (see: etcdutl --help)\n");
    }

    @Test
    void groupWithoutASubcommandPrintsItsHelp() {
        assertThat(Main.run(new String[]{"--endpoints=a", "member"})).isZero();
        assertThat(out.toString(StandardCharsets.UTF_8)).startsWith("Usage: jangada member")
                .contains("promote");
    }

    @Test
    void globalFlagsHaveTheirOwnHelpPage() {
        assertThat(Main.run(new String[]{"etcdctl", "get", "--help"})).isZero();
        assertThat(out.toString(StandardCharsets.UTF_8)).contains("--min-mod-rev")
                .doesNotContain("--endpoints").contains("etcdctl options");
        out.reset();
        assertThat(Main.run(new String[]{"etcdctl", "options"})).isZero();
        assertThat(out.toString(StandardCharsets.UTF_8)).contains("--endpoints", "--cacert",
                "--auth-jwt-token", "--discovery-srv", "--max-recv-bytes");
    }

    @ParameterizedTest
    @ValueSource(strings = {"bash", "zsh", "fish", "powershell"})
    void completionScriptKnowsCommandsAndFlags(String shell) {
        assertThat(Main.run(new String[]{"etcdctl", "completion", shell})).isZero();
        assertThat(out.toString(StandardCharsets.UTF_8)).contains("/member/promote",
                "--min-mod-rev", "etcdctl").doesNotContain("demo", "%s");
    }

    @Test
    void unknownShellIsRefused() {
        assertThat(Main.run(new String[]{"etcdctl", "completion", "tcsh"})).isEqualTo(1);
        assertThat(err.toString(StandardCharsets.UTF_8)).isEqualToNormalizingNewlines(
                "Error: invalid argument \"tcsh\" for \"etcdctl completion\"\n");
    }

    @Tag("slow")
    @Test
    void helpCommandInAnErrorMessageWorks() {
        for (String argument : new String[]{"help", "--help", "-h", "-help"}) {
            out.reset();
            assertThat(Main.run(new String[]{argument})).as(argument).isZero();
            assertThat(out.toString(StandardCharsets.UTF_8)).as(argument)
                    .startsWith("Usage: jangada COMMAND");
        }
        out.reset();
        assertThat(Main.run(new String[]{"help", "lease", "grant"})).isZero();
        assertThat(out.toString(StandardCharsets.UTF_8)).startsWith("Usage: jangada lease grant");
        out.reset();
        assertThat(Main.run(new String[]{"help", "server"})).isZero();
        assertThat(out.toString(StandardCharsets.UTF_8)).contains("--unsafe-no-fsync");
        assertThat(Main.run(new String[]{"help", "nothing"})).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "nothing                      | jangada: unknown command \"nothing\" for \"jangada\" (see: jangada --help)",
        "--endpoints=a nothing        | jangada: unknown command \"nothing\" for \"jangada\" (see: jangada --help)",
        "--endpoints a member nothing | Error: unknown command \"nothing\" for \"jangada member\" (see: jangada member --help)",
        "get k --nothing=1            | Error: unknown flag: --nothing (see: jangada get --help)",
        "get k -user=root:pw          | Error: unknown shorthand flag: -user (see: jangada get --help)",
        "get k --user --password=pw   | Error: Expected parameter for option '--user' but found '--password' (see: jangada get --help)",
        "get k -x                     | Error: unknown shorthand flag: -x (see: jangada get --help)",
        "defrag k                     | Error: unexpected argument \"k\" (see: jangada defrag --help)",
        "help nothing                 | jangada: unknown command \"nothing\" for \"jangada\" (see: jangada --help)",
        "snapshot save --data-dir=/- x | Error: there is no member in /-: check that --data-dir names a Jangada data directory",
        "snapshot restore /- --initial-advertise-peer-urls=https://h:1 | Error: there is no file /-",
        "member add x --peer-urls=    | Error: member peer urls not provided"})
    void errorsHaveTheTextOfEtcdctl(String arguments, String told) {
        assertThat(Main.run(arguments.strip().split(" "))).isPositive();
        assertThat(err.toString(StandardCharsets.UTF_8)).isEqualTo(told + System.lineSeparator());
    }

    @ParameterizedTest
    @ValueSource(strings = {"simulate --seed 1", "torture", "conformance traces",
        "check-history history.jsonl --html x", "help simulate"})
    void commandsOfTheOtherProgramAreNamedWithTheirArchive(String arguments) {
        assertThat(Main.run(arguments.split(" "))).isEqualTo(1);
        assertThat(err.toString(StandardCharsets.UTF_8)).matches(
                "jangada: \"[a-z-]+\" is a command of jangada-proof, which is not on the PATH\\. To install it, unpack"
                        + " jangada-proof-\\S+\\.tar\\.gz, which \"mvn -DskipTests package\" builds in .* PATH.*\\R");
    }

    @Test
    void errorNamesTheRightHelpCommand() {
        assertThat(Main.run(new String[]{"--nothing"})).isEqualTo(1);
        assertThat(err.toString(StandardCharsets.UTF_8)).contains("--nothing")
                .contains("(see: jangada --help)");
        err.reset();
        assertThat(Main.run(new String[]{"server", "--nothing"})).isEqualTo(2);
        assertThat(err.toString(StandardCharsets.UTF_8)).contains("(see: jangada server --help)");
    }
}
