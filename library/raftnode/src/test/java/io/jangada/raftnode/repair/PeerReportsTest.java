// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.protocol.internal.GroupReport;
import io.jangada.raftnode.protocol.internal.GroupSet;
import io.jangada.raftnode.protocol.internal.HistoryId;
import io.jangada.raftnode.protocol.internal.PeerMessage.ReportPage;
import io.jangada.raftnode.protocol.internal.Report;
import io.jangada.raftnode.protocol.internal.Run;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PeerReportsTest {
    private static final Report FIRST = paged(1);
    private static final EntryId LOG = new EntryId(3, 40);
    private static final GroupReport VOTES = new GroupReport(LOG, false, null, 0,
            HistoryId.NONE);
    private static final GroupReport ASKS = new GroupReport(LOG, true, null, 0, HistoryId.NONE);

    private final PeerReports peer = new PeerReports(2, Stream::empty,
            new MemberRecord.Logs(Run.NONE, Map.of()));

    @Test
    void aLatePageOrIntroductionChangesNothing() {
        peer.remember(page(1, 1, VOTES));
        peer.remember(page(2, 1, ASKS));
        peer.remember(page(1, 1, VOTES));
        peer.remember(FIRST.with(Map.of(7L, VOTES)));
        assertThat(peer.about(7)).isEqualTo(ASKS);
    }

    @Test
    void theFirstGroupKeepsVotingWhenPagesBegin() {
        peer.remember(FIRST.with(Map.of(1L, VOTES)));
        peer.remember(FIRST);
        peer.remember(page(1, 1, ASKS));
        assertThat(peer.about(1)).isEqualTo(VOTES);
    }

    @Test
    void pagesAreLackingUntilThePeerBeginsAgain() {
        peer.remember(page(5, 1, VOTES));
        assertThat(peer.lacksPages()).isTrue();
        assertThat(peer.hasReportedAll()).isFalse();
        peer.remember(page(6, 6, VOTES));
        assertThat(peer.lacksPages()).isFalse();
        assertThat(peer.hasReportedAll()).isTrue();
    }

    @Test
    void aNewRunVotesNowhereAndOwesTheLogsOfTheLastOne() {
        peer.remember(page(1, 1, VOTES));
        assertThat(peer.promise(7)).isEqualTo(EntryId.ZERO);
        peer.remember(paged(2));
        assertThat(peer.about(7).votes()).isFalse();
        assertThat(peer.promise(7)).isEqualTo(LOG);
    }

    @Test
    void aWithdrawnReportStaysAPromiseUntilTheGroupIsDestroyedHere() {
        peer.remember(page(1, 1, VOTES));
        peer.remember(new ReportPage(2, 1, false, FIRST.with(Map.of()), Set.of(7L)));
        assertThat(peer.about(7).votes()).isFalse();
        peer.remember(paged(2));
        assertThat(peer.promise(7)).isEqualTo(LOG);
        peer.forget(7);
        assertThat(peer.promise(7)).isEqualTo(EntryId.ZERO);
        assertThat(peer.settled()).isEmpty();
    }

    private static ReportPage page(long number, long first, GroupReport report) {
        return new ReportPage(number, first, false, FIRST.with(Map.of(7L, report)), Set.of());
    }

    private static Report paged(long run) {
        return new Report(new Run(run, run), Run.NONE, Run.NONE, GroupSet.ANY, Map.of(), Map.of());
    }
}
