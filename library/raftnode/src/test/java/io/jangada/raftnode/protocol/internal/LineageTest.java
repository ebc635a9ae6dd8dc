// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.protocol.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class LineageTest {
    @Test
    void twoCopiesOfOneSurvivorAreRivals() {
        Lineage both = after(Lineage.NONE, 1)
                .merge(Lineage.NONE.replacedBy(new Lineage.Recovery(1, 1, 6)));

        assertThat(both.admits(term(1))).isFalse();
        assertThat(after(both, 2).merge(both).admits(term(2))).isTrue();
    }

    @Test
    void termOfAKnownRecoveryIsNoRival() {
        Lineage twice = after(after(Lineage.NONE, 1), 2);

        assertThat(twice.merge(Lineage.ofTerm(term(1))).merge(Lineage.ofTerm(term(2))))
                .isEqualTo(twice);
        assertThat(after(Lineage.ofTerm(term(1)), 2).merge(after(Lineage.NONE, 1)))
                .isEqualTo(twice);
    }

    @Test
    void amongRecoveriesOfAnEarlierReleaseTheHighestStands() {
        Lineage earlier = Lineage.ofTerm(term(1)).merge(Lineage.ofTerm(term(3)));

        assertThat(List.of(term(1), term(3))).map(earlier::admits).containsExactly(false, true);
        assertThat(earlier.merge(after(Lineage.NONE, 2)).hasRivals()).isTrue();
    }

    @Test
    void generationAboveTheLimitIsMalformed() {
        var notice = new PeerMessage.Superseded(7, 0, after(Lineage.NONE, Generations.MAX + 1));

        assertThat(PeerMessage.decode(notice.encode())).isEmpty();
    }

    @Test
    void oldestRecoveryIsDroppedAndDoesNotReturnAsARival() {
        Lineage many = Lineage.NONE;
        for (int generation = 1; generation <= Lineage.RECOVERIES_MAX + 1; generation++) {
            many = after(many, generation);
        }

        assertThat(many.recoveries()).hasSize(Lineage.RECOVERIES_MAX);
        assertThat(many.merge(after(Lineage.NONE, 1))).isEqualTo(many);
    }

    private static Lineage after(Lineage before, int generation) {
        return before.replacedBy(new Lineage.Recovery(generation, 1, 5));
    }

    private static long term(int generation) {
        return Generations.recoveredStart(generation).term();
    }
}
