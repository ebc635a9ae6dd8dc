// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.overload;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RoundsTest {

    @Test
    void seedDecidesTheRounds() {
        assertThat(rounds(7, 20)).isEqualTo(rounds(7, 20)).isNotEqualTo(rounds(8, 20));
    }

    @Test
    void shortestRunHasAllKindsOfWork() {
        assertThat(rounds(7, Rounds.COUNT_MIN)).anyMatch(Rounds.Round::hasBackup)
                .anyMatch(Rounds.Round::hasRestart)
                .flatMap(Rounds.Round::bursts).map(Burst::kind)
                .containsExactlyInAnyOrder(Burst.Kind.values());
    }

    @Test
    void noClientUsesAMemberThatRestarts() {
        assertThat(rounds(7, 200)).filteredOn(Rounds.Round::hasRestart)
                .flatMap(Rounds.Round::bursts).map(Burst::member).containsOnly(0, 1);
    }

    private static List<Rounds.Round> rounds(long seed, int count) {
        return Stream.generate(new Rounds(seed)::next).limit(count).toList();
    }
}
