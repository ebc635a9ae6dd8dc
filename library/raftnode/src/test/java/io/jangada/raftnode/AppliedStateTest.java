// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The form in which state machines store their position. */
class AppliedStateTest {
    private static final AppliedState JOINT = new AppliedState(new EntryId(2, 9),
            new ConfState(List.of(1L), List.of(2L), List.of(3L), List.of(3L), true));
    private static final Bytes STORED = Bytes.wrap(HexFormat.of().parseHex(
            "00000000000000020000000000000009" + "000000010000000000000001"
                    + "000000010000000000000002"
                    + "000000010000000000000003" + "000000010000000000000003" + "01"));

    @Test
    void theStoredFormStays() {
        assertThat(JOINT.encode()).isEqualTo(STORED);
        assertThat(AppliedState.decode(STORED)).isEqualTo(JOINT);
        assertThat(AppliedState.decode(AppliedState.NONE.encode())).isEqualTo(AppliedState.NONE);
    }

    @Test
    void bytesThatAreCutOffAreRefused() {
        for (int size = 0; size < STORED.size(); size++) {
            Bytes cut = STORED.slice(0, size);
            assertThatThrownBy(() -> AppliedState.decode(cut))
                    .isInstanceOf(IllegalArgumentException.class).hasMessageContaining("bytes");
        }
    }
}
