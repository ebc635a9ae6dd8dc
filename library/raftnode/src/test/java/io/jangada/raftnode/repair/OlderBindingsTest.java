// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.protocol.internal.Binding;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OlderBindingsTest {
    /** The member's own last binding is from entry 150. */
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            the peer has committed the clearing | 0   | 90  | 150 | true
            the peer is only behind             | 0   | 90  | 149 | false
            the peer knows a later repair       | 0   | 200 | 200 | false
            entry 150 has bound another log     | 150 | 90  | 150 | false
            """)
    void peerHasMissedOnlyAClearingThatItHasCommitted(String situation, long ownLogId,
            long toldLogId, long peerCommit, boolean hasMissed) {
        Binding own = new Binding(new EntryId(2, 150), ownLogId, 7, false);
        Binding told = new Binding(new EntryId(2, toldLogId), toldLogId, 8, false);

        assertThat(OlderBindings.hasMissedClearing(told, new EntryId(2, peerCommit), own))
                .as(situation).isEqualTo(hasMissed);
    }
}
