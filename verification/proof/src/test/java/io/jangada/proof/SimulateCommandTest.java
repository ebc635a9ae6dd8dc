// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.proof;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SimulateCommandTest {
    private record Ended(int code, String out, String err) {}

    @Tag("slow")
    @Test
    void figuresAreReportedWhenAllSeedsPass() {
        Ended ended = run("--seed", "1", "--seeds", "2", "--time", "2s", "--faults", "none",
                "--jobs", "2");
        assertThat(ended.out()).startsWith("seeds 1 to 2").contains("2 seeds, 0 broken: ")
                .contains(" simulated hours a minute").contains("rare points; not: ");
        assertThat(ended.code()).isZero();
    }

    @Tag("slow")
    @Test
    void newSeedIsPrinted() {
        assertThat(run("--time", "1s", "--faults", "none").out()).containsPattern(
                "^seeds (\\d+) to \\1\\R");
    }

    @Test
    void noSeedStartsAfterTheTimeLimit() {
        Ended ended = run("--seed", "7", "--for", "1ns", "--time", "1s", "--faults", "none");
        assertThat(ended.out()).startsWith("seeds 7 and those that follow")
                .contains("1 seeds, 0 broken: ");
        assertThat(ended.code()).isZero();
    }

    @Test
    void missingRarePointsFailTheRunIfRequired() {
        assertThat(run("--seed", "1", "--time", "1s", "--faults", "none", "--require-marks")
                .code()).isEqualTo(2);
    }

    @Test
    void invalidOptionsAreRefused() {
        assertThat(run("--faults", "crash,rain").err())
                .startsWith("jangada: --faults: unknown fault "
                        + "\"rain\"; the faults are [crash, kill, ");
        assertThat(run("--faults", "rain").code()).isEqualTo(2);
        assertThat(run("--time", "soon").code()).isEqualTo(2);
        assertThat(run("--seeds", "0").code()).isEqualTo(2);
        assertThat(run("--for", "0s").code()).isEqualTo(2);
    }

    private static Ended run(String... flags) {
        String[] args = new String[flags.length + 1];
        args[0] = "simulate";
        System.arraycopy(flags, 0, args, 1, flags.length);
        PrintStream console = System.out;
        PrintStream errors = System.err;
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        System.setOut(new PrintStream(out, true, StandardCharsets.UTF_8));
        System.setErr(new PrintStream(err, true, StandardCharsets.UTF_8));
        try {
            return new Ended(Proof.run(args),
                    out.toString(StandardCharsets.UTF_8).replace(System.lineSeparator(), "\n"),
                    err.toString(StandardCharsets.UTF_8).replace(System.lineSeparator(), "\n"));
        } finally {
            System.setOut(console);
            System.setErr(errors);
        }
    }
}
