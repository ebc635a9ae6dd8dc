// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.Message;
import org.junit.jupiter.api.Test;

class AcknowledgementsTest {
    private final Acknowledgements acknowledgements = new Acknowledgements();

    @Test
    void theHighestAcknowledgementIsTakenOnce() {
        acknowledgements.record(new Message.AppendResponse(2, 1, 5, 90));
        acknowledgements.record(new Message.AppendResponse(2, 1, 5, 80));

        assertThat(acknowledgements.takePromise(2)).isEqualTo(new EntryId(5, 90));
        assertThat(acknowledgements.takePromise(2)).isEqualTo(EntryId.ZERO);
    }

    @Test
    void theTermOfAVoteIsAcknowledgedWithIt() {
        acknowledgements.record(new Message.VoteResponse(2, 1, 6, false));
        assertThat(acknowledgements.takePromise(2)).isEqualTo(EntryId.ZERO);

        acknowledgements.record(new Message.VoteResponse(2, 1, 6, true));
        assertThat(acknowledgements.takePromise(2)).isEqualTo(new EntryId(6, 0));
    }
}
