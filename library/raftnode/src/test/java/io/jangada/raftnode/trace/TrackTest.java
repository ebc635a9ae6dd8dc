// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.trace;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raftnode.TraceStep.Kind;
import org.junit.jupiter.api.Test;

class TrackTest {
    private static final int PLACES = 8;

    private long now;
    private final Track track = new Track(() -> now, PLACES);

    @Test
    void keepsTheLatestMarks() {
        for (int i = 1; i <= 3 * PLACES; i++) {
            now = i;
            track.mark(Kind.COMMITTED, 1, i);
        }
        assertThat(track.since(0)).hasSize(PLACES).first()
                .extracting(Mark::at).isEqualTo(2L * PLACES + 1);
        assertThat(track.since(now - 1)).extracting(Mark::at).containsExactly(now - 1, now);
    }
}
