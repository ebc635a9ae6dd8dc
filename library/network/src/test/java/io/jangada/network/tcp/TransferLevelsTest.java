// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.System.Logger.Level;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class TransferLevelsTest {
    private Instant now = Instant.EPOCH;

    @Test
    void tenGroupsLogEachMinuteAndSuccessesHideNoFailure() {
        TransferLevels levels = new TransferLevels(() -> now);
        for (long group = 1; group <= TransferLevels.GROUPS_MAX; group++) {
            assertThat(levels.of(Level.INFO, group)).isEqualTo(Level.INFO);
        }

        assertThat(levels.of(Level.INFO, 99)).isEqualTo(Level.DEBUG);
        assertThat(levels.of(Level.INFO, 1)).isEqualTo(Level.INFO);
        assertThat(levels.of(Level.WARNING, 99)).isEqualTo(Level.WARNING);
        now = now.plusSeconds(60);
        assertThat(levels.of(Level.INFO, 99)).isEqualTo(Level.INFO);
    }
}
