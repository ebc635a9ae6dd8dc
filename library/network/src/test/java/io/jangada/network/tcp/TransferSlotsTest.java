// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TransferSlotsTest {
    @Test
    void peerWithoutATransferGetsOneSlotBeyondTheLimit() {
        TransferSlots slots = new TransferSlots(2);

        assertThat(Stream.of(1L, 1L, 1L, 2L, 2L, 3L, 4L).map(slots::maybeTake))
                .containsExactly(true, true, false, true, false, true, false);
        slots.release(1);
        assertThat(Stream.of(1L, 4L).map(slots::maybeTake)).containsExactly(false, true);
    }
}
