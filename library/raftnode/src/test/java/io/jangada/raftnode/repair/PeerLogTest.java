// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.protocol.internal.AppliedMembership;
import io.jangada.raftnode.protocol.internal.Binding;
import io.jangada.raftnode.protocol.internal.GroupReport;
import io.jangada.raftnode.protocol.internal.HistoryId;
import io.jangada.raftnode.protocol.internal.Report;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PeerLogTest {
    /** This member has applied the entries up to 50. A token of 0 means no loss, and a bound ID of 0 means that any log counts. */
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            # the peer                         | asks  | token | logId | bound | by | voter | follows | intact
            was never repaired                 | false | 0     | 0     | 0     | 0  | true  | true    | true
            still asks                         | true  | 0     | 0     | 0     | 0  | true  | false   | false
            still asks, as a learner           | true  | 0     | 0     | 0     | 0  | false | true    | false
            has a loss                         | false | 77    | 0     | 0     | 0  | true  | false   | false
            has a loss, as a learner           | false | 77    | 0     | 0     | 0  | false | true    | false
            has the bound loss                 | false | 77    | 0     | 50    | 77 | false | true    | false
            has another loss                   | false | 78    | 0     | 50    | 77 | false | false   | false
            asks with a replaced log           | true  | 0     | 0     | 50    | 77 | false | false   | false
            has its first log                  | false | 0     | 0     | 40    | 77 | true  | false   | false
            has the log of an earlier repair   | false | 0     | 30    | 40    | 77 | true  | false   | false
            has the bound log                  | false | 0     | 40    | 40    | 77 | true  | true    | true
            has the log of an unapplied repair | false | 0     | 51    | 40    | 77 | true  | false   | false
            was promoted by an older repair    | false | 77    | 0     | 0     | 77 | true  | true    | false
            has lost data again since then     | false | 78    | 0     | 0     | 77 | true  | false   | false
            """)
    void onlyTheBoundLogOfACheckedPeerCounts(String name, boolean asks, long token, long logId,
            long boundId, long boundToken, boolean isVoter, boolean follows, boolean isIntact) {
        var report = new GroupReport(EntryId.ZERO, asks,
                token == 0 ? null : new Report.Loss(token, true), logId, HistoryId.NONE);
        var binding = new Binding(new EntryId(5, Math.max(boundId, 40)), boundId, boundToken,
                false);
        var members = AppliedMembership.of(50,
                ConfState.ofVoters(isVoter ? List.of(1L, 2L, 3L) : List.of(1L, 3L)));

        var log = new PeerLog(2, report, binding);

        assertThat(log.follows(members)).as(name).isEqualTo(follows);
        assertThat(log.isIntact(members)).as(name).isEqualTo(isIntact);
    }
}
