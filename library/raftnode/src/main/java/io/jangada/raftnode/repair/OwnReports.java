// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.repair;

import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.protocol.internal.GroupReport;
import io.jangada.raftnode.protocol.internal.GroupSet;
import io.jangada.raftnode.protocol.internal.HistoryId;
import io.jangada.raftnode.protocol.internal.Report;
import io.jangada.raftnode.protocol.internal.Run;
import io.jangada.raftnode.repair.VotingRight.State;
import io.jangada.raftnode.state.Groups;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Makes this member's {@link Report} for each peer. Belongs to the node loop, unless a method says otherwise. */
public final class OwnReports {
    private final MemberFile file;
    private final Groups<ReportedGroup> groups;
    private final Witnesses witnesses;
    /** By group, the term and the commit index on the disk. Written by the node loop, read by any thread. */
    private volatile Map<Long, EntryId> durable = Map.of();

    public OwnReports(MemberFile file, Groups<ReportedGroup> groups, Witnesses witnesses) {
        this.file = file;
        this.groups = groups;
        this.witnesses = witnesses;
    }

    /** Reads the durable terms and commit indexes for {@link #wholeReport}. */
    public void refresh() {
        List<ReportedGroup> all = groups.all();
        if (all.size() > GroupSet.COUNT_MAX) {
            all.sort(Comparator.comparingLong(ReportedGroup::id));
            all = all.subList(0, GroupSet.COUNT_MAX);
        }
        Map<Long, EntryId> logs = new HashMap<>();
        for (ReportedGroup group : all) {
            logs.put(group.id(), group.storage().durable());
        }
        if (!logs.equals(durable)) {
            durable = Map.copyOf(logs); // The reports share this copy.
        }
    }

    /** The report about all groups, for a host that sends no pages. Any thread. */
    public Report wholeReport(long peer) {
        MemberRecord record = file.saved();
        Set<Long> asks = new TreeSet<>();
        Map<Long, Report.Loss> losses = new TreeMap<>();
        Map<Long, Long> logIds = new TreeMap<>();
        Map<Long, HistoryId> histories = new TreeMap<>();
        for (ReportedGroup group : groups.all()) {
            Report.Loss loss = loss(group, record);
            if (loss != null) {
                losses.put(group.id(), loss);
            }
            if (asks(group, peer, loss)) {
                asks.add(group.id());
            }
            long logId = group.votingRight().logId();
            if (logId != 0) {
                logIds.put(group.id(), logId);
            }
            histories.put(group.id(), group.history());
        }
        histories.values().removeIf(HistoryId.NONE::equals);
        return report(peer, record, GroupSet.of(asks), durable, losses, logIds, histories);
    }

    /** The report that names only the runs, and leaves the groups to pages. Any thread. */
    public Report pagedReport(long peer) {
        return report(peer, file.saved(), GroupSet.ANY, Map.of(), Map.of(), Map.of(), Map.of());
    }

    private Report report(long peer, MemberRecord record, GroupSet asks, Map<Long, EntryId> logs,
            Map<Long, Report.Loss> losses, Map<Long, Long> logIds,
            Map<Long, HistoryId> histories) {
        Run named = witnesses.namedBy(peer);
        return new Report(record.run(), witnesses.mayFollow(peer, named) ? named : Run.NONE,
                record.peers.getOrDefault(peer, Run.NONE), asks, logs, losses, logIds,
                histories, record.ranElsewhere(named) && record.isProvisional,
                witnesses.isDisowned(named));
    }

    /** The current report about {@code group}, for a page to {@code peer}. */
    GroupReport report(long peer, ReportedGroup group) {
        Report.Loss loss = loss(group, file.saved());
        return new GroupReport(group.storage().durable(), asks(group, peer, loss),
                loss, group.votingRight().logId(), group.history());
    }

    /** A report names a loss only once that is on the disk; until then it keeps asking about the group. */
    static Report.@Nullable Loss loss(ReportedGroup group, MemberRecord record) {
        VotingRight right = group.votingRight();
        boolean isReported = right.state() == State.LOST_DATA
                && (record.losses.containsKey(group.id()) || right.isOnlyMismatched());
        return isReported
                ? new Report.Loss(right.token(), record.losses.getOrDefault(group.id(), false))
                : null;
    }

    private static boolean asks(ReportedGroup group, long peer, Report.@Nullable Loss loss) {
        VotingRight right = group.votingRight();
        return !right.hasAnswerOf(peer) || group.firstEntries().asks(peer)
                || (!right.votes() && loss == null);
    }
}
