// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.trace;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.model.Message;
import io.jangada.raftnode.trace.internal.MessageCount;
import io.jangada.raftnode.trace.internal.MessageType;
import org.junit.jupiter.api.Test;

class MessageCountsTest {
    @Test
    void theOldestPeerMakesRoomForANewOne() {
        MessageCounts counts = new MessageCounts();
        for (long peer = 1; peer <= MessageCounts.PEERS_MAX + 1; peer++) {
            counts.received(new Message.HeartbeatResponse(peer, 99, 1, 0));
        }

        assertThat(counts.all()).hasSize(MessageCounts.PEERS_MAX).first()
                .isEqualTo(new MessageCount(2, MessageType.HEARTBEAT_RESP, 0, 1));
    }
}
