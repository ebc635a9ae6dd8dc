// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.protocol.internal;

import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.wire.internal.FieldReader;
import io.jangada.raftnode.wire.internal.FieldWriter;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * The part of an introduction or a page that recovery needs. The runs, indexes and losses in it are already on the sender's disk. Immutable.
 *
 * @param run the sender's current run
 * @param follows the sender's run that the receiver has recorded, if the sender's directory remembers it; otherwise {@link Run#NONE}
 * @param known the receiver's run that the sender has recorded; {@link Run#NONE} if there is none
 * @param asks the groups about which the sender wants a {@link PeerMessage.ReportAnswer}
 * @param durable by group, the term and the commit index on the sender's disk
 * @param losses the groups in which the sender has lost data
 * @param logIds by group, the ID of the sender's log, unless that is 0
 * @param histories by group, the history of the sender's log, unless that is {@link HistoryId#NONE}
 * @param isProvisional whether the sender has lost the run that it follows, and has not voted beside a peer since
 * @param disowns whether the sender follows a run that it neither had nor has lost. Only release 0.7.0 reads this
 */
public record Report(Run run, Run follows, Run known, GroupSet asks, Map<Long, EntryId> durable,
        Map<Long, Loss> losses, Map<Long, Long> logIds, Map<Long, HistoryId> histories,
        boolean isProvisional, boolean disowns) {

    /**
     * A loss of data in one group.
     *
     * @param token identifies the loss; the change of membership that carries this token ends the loss
     * @param wasVoter whether an earlier release has stored that the member was a voter. Its demotion may not record that, so the leader
     *     that finishes the repair needs it
     */
    public record Loss(long token, boolean wasVoter) {}

    public Report {
        durable = Map.copyOf(durable);
        losses = Map.copyOf(losses);
        logIds = Map.copyOf(logIds);
        histories = Map.copyOf(histories);
    }

    /** A report of a member that has no log IDs or history IDs, and neither admits nor disowns a lost run. */
    public Report(Run run, Run follows, Run known, GroupSet asks, Map<Long, EntryId> durable,
            Map<Long, Loss> losses) {
        this(run, follows, known, asks, durable, losses, Map.of(), Map.of(), false, false);
    }

    /** Whether the sender leaves all groups to its pages. */
    public boolean isPaged() {
        return asks.equals(GroupSet.ANY);
    }

    /** The same runs, with {@code groups} in place of this report's groups. */
    public Report with(Map<Long, GroupReport> groups) {
        Set<Long> asking = new HashSet<>();
        Map<Long, EntryId> logs = new HashMap<>();
        Map<Long, Loss> lost = new HashMap<>();
        Map<Long, Long> ids = new HashMap<>();
        Map<Long, HistoryId> byGroup = new HashMap<>();
        groups.forEach((group, report) -> {
            logs.put(group, report.durable());
            if (report.asks()) {
                asking.add(group);
            }
            if (report.loss() != null) {
                lost.put(group, report.loss());
            }
            if (report.logId() != 0) {
                ids.put(group, report.logId());
            }
            if (!report.history().equals(HistoryId.NONE)) {
                byGroup.put(group, report.history());
            }
        });
        return new Report(run, follows, known, GroupSet.of(asking), logs, lost, ids, byGroup,
                isProvisional, disowns);
    }

    /** The groups that this report names, in a new sorted set. */
    public Set<Long> groups() {
        Set<Long> groups = new TreeSet<>(durable.keySet());
        groups.addAll(asks.named());
        groups.addAll(losses.keySet());
        return groups;
    }

    /** The part about {@code group}. A group that has not started counts as asking. */
    public GroupReport about(long group) {
        Loss loss = losses.get(group);
        return new GroupReport(durable.getOrDefault(group, EntryId.ZERO),
                loss == null ? !votes(group) : asks.mayContain(group), loss,
                logIds.getOrDefault(group, 0L), histories.getOrDefault(group, HistoryId.NONE));
    }

    /**
     * Whether the sender has checked that it lost no data in {@code group}. A group that {@code durable} lacks has not started, unless
     * that map is full.
     */
    public boolean votes(long group) {
        return !asks.mayContain(group) && !losses.containsKey(group)
                && (durable.containsKey(group) || durable.size() >= GroupSet.COUNT_MAX);
    }

    /** Writes the report of a page. An introduction has other fields between these. */
    void write(FieldWriter out) {
        run.write(out);
        follows.write(out);
        known.write(out);
        asks.write(out);
        out.map(durable, out::entryId);
        out.map(losses, loss -> out.int64(loss.token()).flag(loss.wasVoter()));
    }

    /** Writes the last four fields, which end a message, as far as they differ from their defaults. */
    void writeTail(FieldWriter out) {
        if (isProvisional || disowns || !logIds.isEmpty() || !histories.isEmpty()) {
            out.flag(isProvisional).flag(disowns).map(logIds, out::int64);
        }
        if (!histories.isEmpty()) {
            out.map(histories, id -> id.write(out));
        }
    }

    Report withTail(FieldReader in) {
        if (!in.hasMore()) {
            return this;
        }
        boolean provisional = in.flag();
        boolean disowning = in.flag();
        return new Report(run, follows, known, asks, durable, losses,
                in.map(GroupSet.COUNT_MAX, in::int64),
                in.hasMore() ? in.map(GroupSet.COUNT_MAX, () -> HistoryId.read(in)) : Map.of(),
                provisional, disowning);
    }

    static Report read(FieldReader in) {
        return new Report(Run.read(in), Run.read(in), Run.read(in), GroupSet.read(in),
                in.map(GroupSet.COUNT_MAX, in::entryId),
                in.map(GroupSet.COUNT_MAX, () -> new Loss(in.int64(), in.flag())));
    }
}
