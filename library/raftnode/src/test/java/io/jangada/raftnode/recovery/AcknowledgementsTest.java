// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.model.ConfChangeType;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.Message;
import io.jangada.raftnode.protocol.internal.AppliedMembership;
import io.jangada.raftnode.protocol.internal.GroupReport;
import io.jangada.raftnode.protocol.internal.GroupSet;
import io.jangada.raftnode.protocol.internal.RepairEntries;
import io.jangada.raftnode.protocol.internal.Report;
import io.jangada.raftnode.protocol.internal.Run;
import io.jangada.raftnode.state.Bindings;
import io.jangada.raftnode.state.BindingsFile;
import io.jangada.wal.WalIdentity;
import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AcknowledgementsTest {
    private static final long TOKEN = 77;
    private static final GroupReport ASKS = report(GroupSet.of(Set.of(1L)), Map.of());
    private static final GroupReport VOTES = report(GroupSet.NONE, Map.of());

    private static final long OLDER_PEER = 3;
    private static final ConfState THREE = ConfState.ofVoters(List.of(1L, 2L, 3L));
    private static final ConfState DEMOTED = new ConfState(List.of(1L, 3L), List.of(2L), List.of(),
            List.of(), false);

    private AppliedMembership conf = AppliedMembership.of(50, THREE);
    private final Bindings bindings = new Bindings(1,
            new BindingsFile(new MemoryDisk(), Path.of("/"), new WalIdentity(7, 1)));
    private final Acknowledgements acknowledgements = new Acknowledgements(bindings,
            peer -> peer == OLDER_PEER);

    AcknowledgementsTest() throws IOException {}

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

    private static GroupReport ofLog(long logId) {
        return new GroupReport(EntryId.ZERO, false, null, logId);
    }

    @Test
    void peerIsIntactOnlyByItsOwnReport() {
        bindings.apply(new EntryId(5, 50), RepairEntries.demotion(2, TOKEN, true));

        assertThat(acknowledgements.isIntact(2, lost(TOKEN), conf)).isFalse();
        assertThat(acknowledgements.isIntact(2, VOTES, conf)).isFalse();
        assertThat(acknowledgements.isIntact(2, ofLog(50), conf)).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"0, false", "30, false", "40, true", "51, false"})
    void onlyTheLogOfTheAppliedBindingCounts(long logId, boolean counts) {
        bindings.apply(new EntryId(5, 40), RepairEntries.demotion(2, TOKEN, true));

        for (Message response : List.of(ack(2, 5, 90), new Message.HeartbeatResponse(2, 1, 5, 3),
                new Message.VoteResponse(2, 1, 6, true))) {
            assertThat(acknowledgements.counts(response, ofLog(logId), conf)).as("%s", response)
                    .isEqualTo(counts);
        }
    }

    @Test
    void boundPeerCountsAfterItsRollback() {
        bindings.apply(new EntryId(5, 40), RepairEntries.demotion(OLDER_PEER, TOKEN, true));

        assertThat(acknowledgements.counts(ack(OLDER_PEER, 5, 90), VOTES, conf)).isTrue();
    }

    @Test
    void onlyTheBoundLossCatchesUp() {
        conf = AppliedMembership.of(50, DEMOTED);
        bindings.apply(new EntryId(5, 50), RepairEntries.demotion(2, TOKEN, true));

        assertThat(acknowledgements.counts(ack(2, 5, 90), lost(TOKEN), conf)).isTrue();
        assertThat(acknowledgements.counts(ack(2, 5, 90), lost(TOKEN + 1), conf)).isFalse();
        assertThat(acknowledgements.counts(ack(2, 5, 90), ASKS, conf)).isFalse();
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
    void learnersAcknowledgementsCountBeforeAndAfterAnOlderPromotion() {
        conf = AppliedMembership.of(50, DEMOTED);
        assertThat(acknowledgements.counts(ack(2, 5, 90), lost(TOKEN), conf)).isTrue();
        bindings.apply(new EntryId(5, 51),
                RepairEntries.endOfLoss(ConfChangeType.ADD_NODE, 2, TOKEN));
        conf = AppliedMembership.of(51, THREE);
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
