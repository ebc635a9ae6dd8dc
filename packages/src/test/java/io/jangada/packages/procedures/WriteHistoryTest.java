// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.packages.procedures;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class WriteHistoryTest {
    private final WriteHistory history = new WriteHistory();

    @BeforeEach
    void write() {
        history.add(new WriteHistory.Write("pod", "old", "a", 2, 0), 0);
        history.add(new WriteHistory.Write("pod", "old", "b", 3, 2), 2);
        history.addOrigin("empty");
    }

    @Test
    void noticesASecondCluster() {
        assertThatThrownBy(() -> history.add(new WriteHistory.Write("pod", "new", "c", 4, 3), 3))
                .hasMessageContaining("cluster IDs");
        assertThatThrownBy(() -> history.addOrigin("forced")).hasMessageContaining("origins");
    }

    @Test
    void noticesALostWrite() {
        assertThatThrownBy(() -> history.add(new WriteHistory.Write("pod", "old", "c", 4, 0), 3))
                .hasMessageContaining("the earlier write");
    }

    @Test
    void noticesTwoHistoriesWithOneClusterId() {
        assertThatThrownBy(() -> history.add(new WriteHistory.Write("pod", "old", "c", 3, 2), 2))
                .hasMessageContaining("another key");
    }

    @Test
    void aRestoreMayLoseOnlyLaterWrites() {
        history.expectRestoreTo(2);
        history.add(new WriteHistory.Write("pod", "new", "c", 3, 2), 2);

        assertThat(history.writes()).isEqualTo(Map.of(2L, "a", 3L, "c"));
    }
}
