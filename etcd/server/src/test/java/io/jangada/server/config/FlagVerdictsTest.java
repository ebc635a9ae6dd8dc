// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Tests values at the limits of what a flag accepts. etcd's verdicts are in a file, which also explains each difference. */
class FlagVerdictsTest {

    @Test
    void flagsAcceptAndRefuseTheSameValuesAsEtcd() throws Exception {
        List<String> wrong = new ArrayList<>();
        for (String line : lines()) {
            List<String> parts = List.of(line.split(" \\| ", -1));
            String verdict = parts.get(0);
            boolean isExpected = verdict.startsWith("takes") != verdict.contains(": ");
            String refusal = refusal(parts.subList(1, parts.size()));
            if (isExpected != refusal.isEmpty()) {
                wrong.add(line + " (" + refusal + ")");
            }
        }
        assertThat(wrong).isEmpty();
    }

    private static List<String> lines() throws Exception {
        try (InputStream file = Objects.requireNonNull(
                FlagVerdictsTest.class.getResourceAsStream("verdicts-of-etcd.txt"))) {
            return new String(file.readAllBytes(), StandardCharsets.UTF_8).lines()
                    .filter(line -> !line.startsWith("#")).toList();
        }
    }

    /** The error when a new member starts with {@code arguments}; empty if it starts. */
    private static String refusal(List<String> arguments) {
        try {
            FlagValues flags = FlagValues.of(FlagArguments.parse(arguments), Map.of());
            ServerFlags.config(flags).checkFirstStart();
            var _ = TracingConfig.of(flags);
            return "";
        } catch (FlagSyntaxException | ConfigException refused) {
            return String.valueOf(refused.getMessage());
        }
    }
}
