// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.repair;

import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.peers.Peers;
import io.jangada.raftnode.protocol.internal.Electorate;
import io.jangada.raftnode.protocol.internal.HistoryId;
import io.jangada.raftnode.protocol.internal.PeerMessage.PageAnswer;
import io.jangada.raftnode.protocol.internal.Report;
import io.jangada.raftnode.state.Groups;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Decides which peer needs a report about which group; a {@link PageSender} for each peer delivers them. A group reports to its members,
 * and to each peer that reports about it: the leader may have been added while this member was down.
 *
 * <pre>
 * a group reports      if
 * at once              it starts, or its right to vote, its loss, its history ID or its members change
 * at once to one peer  that peer's report has changed, and the group still asks
 * within a second      its term or commit index has moved, or its binding is cleared and a peer's report has changed
 * once a second        it has a recorded loss, or it still asks and has its turn
 * </pre>
 *
 * <p>Belongs to the node loop.
 */
public final class PagedReports {
    /** How many groups without a majority of answers ask again each second. A peer may have learnt of newer voters. */
    private static final int REPEATED_ASKS_MAX = 32;

    /** The facts about a group whose change cannot wait. Each start of a group has its own {@code right}. */
    private record Urgent(VotingRight right, VotingRight.State state, Report.@Nullable Loss loss,
            long logId, Electorate own, Electorate ofPeers, List<Long> askedAgain,
            HistoryId history) {}

    /** A group at the last update, and the peers to which it reports. */
    private record Seen(ReportedGroup group, Urgent urgent, EntryId durable, List<Long> peers) {}

    private final Peers table;
    private final MemberFile file;
    private final Groups<ReportedGroup> groups;
    private final OwnReports own;
    private final Witnesses witnesses;
    private final PromiseLedger ledger;
    private final Map<Long, Seen> seen = new HashMap<>();
    private final Map<Long, PageSender> senders = new TreeMap<>();
    /** The groups that report at the end of this second. */
    private final Set<Long> moved = new TreeSet<>();
    /** The groups that are ASKING or only mismatched, in the order of their turns. */
    private final SequencedSet<Long> asking = new LinkedHashSet<>();
    /** By peer, the groups about which it reports, although it is no member. */
    private final Map<Long, Set<Long>> outside = new HashMap<>();
    /**
     * The groups about which such a peer has stopped reporting. They withdraw only at the end of this second: two hosts may each be outside
     * the other's group, and would echo a report and a withdrawal for ever.
     */
    private final Set<Long> deserted = new TreeSet<>();

    public PagedReports(Peers table, MemberFile file, Groups<ReportedGroup> groups, OwnReports own,
            Witnesses witnesses,
            PromiseLedger ledger) {
        this.table = table;
        this.file = file;
        this.groups = groups;
        this.own = own;
        this.witnesses = witnesses;
        this.ledger = ledger;
    }

    /** Looks at a group that may have started, changed or gone. */
    public void update(long id) {
        ReportedGroup group = groups.get(id);
        Seen before = seen.get(id);
        if (group == null) {
            withdraw(id);
            return;
        }
        VotingRight right = group.votingRight();
        Urgent urgent = new Urgent(right, right.state(), OwnReports.loss(group, file.saved()),
                right.logId(), group.status().electorate(), right.peersElectorate(),
                group.firstEntries().asked(), group.history());
        EntryId durable = group.storage().durable();
        if (before == null || !before.urgent().equals(urgent)) {
            share(group, urgent);
        } else if (!before.durable().equals(durable)) {
            seen.put(id, new Seen(group, urgent, durable, before.peers()));
            moved.add(id);
        }
    }

    private void withdraw(long id) {
        asking.remove(id);
        Seen before = seen.remove(id);
        if (before != null) {
            for (long peer : before.peers()) {
                sender(peer).withdraw(id);
                outside(peer).remove(id);
            }
        }
    }

    /* Finds the group's peers anew, and reports to all of them. */
    private void share(ReportedGroup group, Urgent urgent) {
        long id = group.id();
        withdraw(id);
        Set<Long> peers = group.members();
        for (long peer : ledger.reporters(id)) {
            if (peers.add(peer)) {
                outside(peer).add(id);
            }
        }
        if (urgent.state() == VotingRight.State.ASKING) {
            peers.addAll(urgent.ofPeers().voters());
            asking.add(id);
        }
        if (group.votingRight().isOnlyMismatched()) {
            asking.add(id);
        }
        peers.remove(table.memberId());
        seen.put(id, new Seen(group, urgent, group.storage().durable(), List.copyOf(peers)));
        report(id);
    }

    private void report(long id) {
        Seen known = seen.get(id);
        if (known != null) {
            known.peers().forEach(peer -> sender(peer).report(known.group()));
        }
    }

    /** Handles a new, changed or withdrawn report of {@code peer} about the group {@code id}. */
    public void peerChanged(long peer, long id) {
        Seen known = seen.get(id);
        if (known == null) {
            return;
        }
        boolean isOutside = ledger.of(peer).reports(id)
                && !known.group().members().contains(peer);
        if (!isOutside && outside(peer).remove(id)) {
            deserted.add(id);
        } else if (isOutside && !outside(peer).contains(id)) {
            share(known.group(), known.urgent());
        } else if (asking.contains(id) && known.peers().contains(peer)) {
            sender(peer).report(known.group());
        } else if (known.group().repair().ownBinding().isCleared()) {
            moved.add(id); // At once, two such members would echo each other's reports under load.
        }
    }

    /** The logs that {@code peer} reports of groups that run here without it. */
    public Map<Long, EntryId> logsOutside(long peer) {
        Map<Long, EntryId> logs = new TreeMap<>();
        outside(peer).forEach(id -> logs.put(id, ledger.lastReport(peer, id).durable()));
        return logs;
    }

    /** Lets 100 ms pass. */
    public void tick() {
        file.saved().losses.keySet().forEach(this::update);
        senders.values().forEach(PageSender::tick);
    }

    /** Queues the reports that are due once a second. */
    public void repeat() {
        deserted.stream().map(seen::get).filter(Objects::nonNull)
                .forEach(known -> share(known.group(), known.urgent()));
        deserted.clear();
        moved.addAll(file.saved().losses.keySet());
        for (int i = Math.min(asking.size(), REPEATED_ASKS_MAX); i > 0; i--) {
            moved.add(asking.getFirst());
            asking.addLast(asking.getFirst());
        }
        moved.forEach(this::report);
        moved.clear();
    }

    /** Sends the pages that are due. */
    public void send() {
        senders.values().forEach(PageSender::maybeSend);
    }

    /** See {@link PageSender#receive}. */
    public void receive(long peer, PageAnswer answer) {
        sender(peer).receive(answer);
    }

    /** See {@link PageSender#wanted}. */
    public void wanted(long peer) {
        sender(peer).wanted();
    }

    private PageSender sender(long peer) {
        return senders.computeIfAbsent(peer,
                _ -> new PageSender(peer, table, own, witnesses));
    }

    private Set<Long> outside(long peer) {
        return outside.computeIfAbsent(peer, _ -> new TreeSet<>());
    }
}
