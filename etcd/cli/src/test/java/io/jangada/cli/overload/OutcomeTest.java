// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.overload;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class OutcomeTest {

    private static final Outcome.Memory WITHIN = new Outcome.Memory(192, false, 250, 192);
    private static final Outcome.Modest SLOW = ModestProcess.parse(0,
            "WARNING\nlatency: 1000000 9000000000 9500000000\n");

    @Test
    void neitherLatencyNorMappedFilesFailARun() {
        assertThat(outcome(WITHIN, SLOW).failures()).isEmpty();
    }

    @Test
    void memoryAboveALimitThatNobodyEnforcesFails() {
        assertThat(outcome(new Outcome.Memory(192, false, 250, 193), SLOW).failures())
                .containsExactly("a member took 193 MiB; the limit is 192 MiB");
    }

    @Test
    void modestClientFailsByItsOutputOrItsExit() {
        assertThat(outcome(WITHIN,
                ModestProcess.parse(0,
                        "1 failure: lock lost\n2 failure: lock lost\nlatency: 1 2 3"))
                .failures())
                .containsExactly("lock lost");
        assertThat(outcome(WITHIN, ModestProcess.parse(137, "")).failures())
                .containsExactly("the modest client exited with code 137");
    }

    @Test
    void tableHasTheFiguresAndFailuresOfEachServer() {
        var failed = new Outcome("etcd", 1, Duration.ZERO, WITHIN, List.of("m1 exited"), SLOW,
                Map.of(), List.of("lists: no result"));

        assertThat(Outcome.table(List.of(outcome(WITHIN, SLOW), failed)).lines())
                .contains("|  | Jangada | etcd |",
                        "| modest client: p99 | 9,000.0 ms | 9,000.0 ms |", "| lists | 1,200 | 0 |")
                .endsWith("", "etcd: m1 exited", "etcd: lists: no result");
    }

    private static Outcome outcome(Outcome.Memory memory, Outcome.Modest modest) {
        return new Outcome("Jangada", 2, Duration.ZERO, memory, List.of(), modest,
                Map.of("lists", 1200L), List.of());
    }
}
