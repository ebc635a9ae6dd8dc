// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.Message;
import io.jangada.raftnode.protocol.internal.GroupReport;
import io.jangada.raftnode.protocol.internal.GroupSet;
import io.jangada.raftnode.protocol.internal.Report;
import io.jangada.raftnode.protocol.internal.Run;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class AcknowledgementsTest {
    private static final long TOKEN = 77;
    private static final GroupReport ASKS = report(GroupSet.of(Set.of(1L)), Map.of());
    private static final GroupReport VOTES = report(GroupSet.NONE, Map.of());

    private ConfState conf = ConfState.ofVoters(List.of(1L, 2L, 3L));
    private final Acknowledgements acknowledgements = new Acknowledgements();

    private static Message ack(long from, long term, long index) {
        return new Message.AppendResponse(from, 1, term, index);
    }

    private static GroupReport lost(long token) {
        return report(GroupSet.NONE, Map.of(1L, new Report.Loss(token, true)));
    }

    private static GroupReport report(GroupSet asks, Map<Long, Report.Loss> losses) {
        return new Report(new Run(1, 1), Run.NONE, Run.NONE, asks, Map.of(1L, EntryId.ZERO),
                losses).about(1);
    }

    /** A late report of a loss must not demote a peer that has already recovered from it. */
    @Test
    void aPeerThatIsPromotedHasRecovered() {
        assertThat(acknowledgements.isIntact(2, lost(TOKEN))).isFalse();
        acknowledgements.promoted(2, TOKEN);
        assertThat(acknowledgements.isIntact(2, lost(TOKEN))).isTrue();
        assertThat(acknowledgements.isIntact(2, lost(TOKEN + 1))).isFalse();
        assertThat(acknowledgements.isIntact(3, lost(TOKEN))).isFalse();
    }

    @Test
    void votersAcknowledgementsCountOnlyOnceItHasRuledOutALoss() {
        Message heartbeat = new Message.HeartbeatResponse(2, 1, 5, 3);
        assertThat(acknowledgements.counts(ack(2, 5, 90), ASKS, conf)).isFalse();
        assertThat(acknowledgements.counts(heartbeat, ASKS, conf)).isFalse();
        assertThat(acknowledgements.counts(ack(2, 5, 90), lost(TOKEN), conf)).isFalse();
        assertThat(acknowledgements.takePromise(2)).isEqualTo(EntryId.ZERO);
        assertThat(acknowledgements.counts(ack(2, 5, 90), VOTES, conf)).isTrue();
        assertThat(acknowledgements.counts(heartbeat, VOTES, conf)).isTrue();
        assertThat(acknowledgements.takePromise(2)).isEqualTo(new EntryId(5, 90));
    }

    @Test
    void learnersAcknowledgementsCountBeforeAndAfterItsPromotion() {
        conf = new ConfState(List.of(1L, 3L), List.of(2L), List.of(), List.of(), false);
        assertThat(acknowledgements.counts(ack(2, 5, 90), lost(TOKEN), conf)).isTrue();
        acknowledgements.promoted(2, TOKEN);
        conf = ConfState.ofVoters(List.of(1L, 2L, 3L));
        assertThat(acknowledgements.counts(ack(2, 5, 91), lost(TOKEN), conf)).isTrue();
        assertThat(acknowledgements.counts(ack(2, 5, 91), lost(TOKEN + 1), conf)).isFalse();
    }

    @Test
    void theTermOfAVoteIsAcknowledgedWithIt() {
        assertThat(acknowledgements.counts(new Message.VoteResponse(2, 1, 6, false), VOTES, conf))
                .isTrue();
        assertThat(acknowledgements.takePromise(2)).isEqualTo(EntryId.ZERO);
        assertThat(acknowledgements.counts(new Message.VoteResponse(2, 1, 6, true), VOTES, conf))
                .isTrue();
        assertThat(acknowledgements.takePromise(2)).isEqualTo(new EntryId(6, 0));
    }

    @Test
    void requestsOfAnybodyAreHeard() {
        assertThat(acknowledgements.counts(
                new Message.VoteRequest(2, 1, 6, new EntryId(5, 100), false), lost(TOKEN), conf))
                .isTrue();
    }
}
