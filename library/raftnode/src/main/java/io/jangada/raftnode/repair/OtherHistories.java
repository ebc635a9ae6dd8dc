// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.repair;

import io.jangada.raft.BasicStatus;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.Message;
import io.jangada.raftnode.LeftBehindException;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.peers.Peers;
import io.jangada.raftnode.protocol.internal.Binding;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.protocol.internal.GroupReport;
import io.jangada.raftnode.protocol.internal.HistoryId;
import io.jangada.raftnode.state.Bindings;
import io.jangada.raftnode.state.Group;
import io.jangada.raftnode.state.Inbox;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Compares the {@link HistoryId} of this member's log with the IDs that its peers report (docs/spec/Directories.tla). Members of two
 * histories ignore each other's Raft messages, and neither repairs the other. Both keep their data and report the problem, because only the
 * operator knows which history is true.
 *
 * <p>The ID 0 beside another ID proves less. That log may belong to an older history, but it may also have lost its ID in a rollback. So if
 * a member and its leader differ in this way, the member's other voters decide:
 * <ul>
 * <li>If they are a quorum without it, and have the leader's ID, the member needs a repair, and sets its data aside.
 * <li>If fewer have it, a repair would halt the group. The member follows the leader, and relies on the terms, as release 0.7.0 does.
 * <li>If none has it, the leader belongs to a second group, and the member ignores it.
 * </ul>
 * If each of the two lacks a run that the other has recorded, they exchange no messages at all. Both then report two histories.
 *
 * <p>Equal IDs prove no common history: an older copy has the group's ID, and older groups all have the ID 0. So a member also ignores a
 * leader that has committed another entry in the place of a committed one. A snapshot shows no such entry. So it must wait until the leader
 * has this member's answer, which may reveal the leader's loss.
 *
 * <p>Belongs to the node loop; any thread may call {@link #mayFollow} and the methods that only read.
 */
public final class OtherHistories {
    private static final Logger LOGGER = System.getLogger(OtherHistories.class.getName());

    /** This member's log and a peer's, by the IDs of their {@link Binding}s. */
    private record Logs(long ownId, long peer, long peerId) {}

    private final Group group;
    private final Inbox inbox;
    private final Fence fence;
    private final VotingRight right;
    private final Bindings bindings;
    private final PromiseLedger ledger;
    private final Witnesses witnesses;
    private final Peers peers;
    private final Supplier<BasicStatus> core;
    /** The leaders whose committed entries contradict this member's. Only a repair ends that, and changes one of the logs' IDs. */
    private final Set<Logs> diverged = new CopyOnWriteArraySet<>();
    private boolean hasLogged;
    /** The last leader whose message this member has dropped. Written by the node loop, read by any thread. */
    private volatile long ignoredLeader;

    public OtherHistories(Group group, Inbox inbox, Fence fence, VotingRight right,
            Bindings bindings, PromiseLedger ledger, Witnesses witnesses, Peers peers,
            Supplier<BasicStatus> core) {
        this.core = core;
        this.group = group;
        this.inbox = inbox;
        this.fence = fence;
        this.right = right;
        this.bindings = bindings;
        this.ledger = ledger;
        this.witnesses = witnesses;
        this.peers = peers;
    }

    /** Whether {@code peer} has another history of this generation. */
    public boolean includes(long peer) {
        return includes(report(peer));
    }

    boolean includes(GroupReport report) {
        return own().contradicts(report.history()) && fence.isOwn(report.durable());
    }

    /** Whether this member may take {@code sent} from a {@code leader} or a candidate. */
    public boolean mayFollow(long leader, Message sent) {
        return idsAgree(leader, sent) && (right.hasLoss() || entriesAgree(leader, sent));
    }

    private boolean entriesAgree(long leader, Message sent) {
        BasicStatus own = core.get();
        long commit = own.hardState().commit();
        if (!fence.isOwn(sent.term())
                || !Generations.isPastStart(new EntryId(own.last().term(), commit))) {
            return true;
        }
        if (sent instanceof Message.AppendRequest append
                && termUpTo(Math.min(commit, append.commit()), append) > own.last().term()) {
            diverged.add(logsOf(leader));
        }
        return !hasDiverged(leader) && !(sent instanceof Message.InstallSnapshot offer
                && offer.snapshot().index() > commit && report(leader).asks());
    }

    /* The highest term that the message shows for an entry up to the index; 0 if it shows none. */
    private static long termUpTo(long index, Message.AppendRequest append) {
        long count = Math.min(index - append.previous().index(), append.entries().size());
        if (count < 0) {
            return 0;
        }
        return count == 0 ? append.previous().term() : append.entries().get((int) count - 1).term();
    }

    private boolean hasDiverged(long peer) {
        return !diverged.isEmpty() && !right.hasLoss() && report(peer).loss() == null
                && diverged.contains(logsOf(peer));
    }

    private Logs logsOf(long peer) {
        return new Logs(bindings.ownLogId(), peer, report(peer).logId());
    }

    private boolean idsAgree(long leader, Message sent) {
        HistoryId own = own();
        if (!own.isCommitted()) {
            // A leader with another ID must replace this member's entry. Equal terms would let it stay.
            return own.number() == report(leader).history().number()
                    || !peers.knowsHistories(leader)
                    || group.history().cameFrom(leader) || !group.history().isConfirmedBy(sent);
        }
        if (!ledger.hasReport(leader, group.id())) {
            return false;
        }
        HistoryId theirs = report(leader).history();
        if (!peers.knowsHistories(leader)) {
            return true;
        }
        if (theirs.number() == own.number()) {
            // A new leader has each committed entry, but may not know yet that it is committed.
            return !theirs.equals(HistoryId.OPEN) || group.members().contains(leader);
        }
        if (!theirs.isCommitted()) {
            return group.history().cameFrom(leader);
        }
        return isOnlyOneZero(leader) && !isApart(leader)
                && switch (right.state()) {
                    case ASKING -> false; // The other voters may not have reported yet.
                    case LOST_DATA -> true;
                    case REPAIRED, VOTING -> !canBeRepairedBy(leader);
                };
    }

    /** Whether {@code peer} has another history, or belongs to a second group as far as this member can tell. */
    boolean isApart(long peer) {
        return includes(peer) || (isOnlyOneZero(peer) && fence.isOwn(report(peer).durable())
                && group.status().membership().isKnown()
                && voterCount(voter -> hasIdOf(peer, voter)) == 0);
    }

    private boolean isOnlyOneZero(long peer) {
        HistoryId theirs = report(peer).history();
        return own().isCommitted() && theirs.isCommitted() && own().isKnown() != theirs.isKnown()
                && hasReportedId(peer);
    }

    private boolean canBeRepairedBy(long leader) {
        return isQuorumOfOthers(
                peer -> hasIdOf(leader, peer) && report(peer).votes() && peers.isConnected(peer));
    }

    /** Handles a message of {@code leader} that this member has dropped because of their histories. */
    public void leaderHeard(Member leader) {
        long id = leader.id();
        ignoredLeader = id;
        maybeLog();
        if (includes(id)) {
            if (right.state() == VotingRight.State.LOST_DATA && voterCount(this::includes) > 0
                    && !isQuorumOfOthers(peer -> !includes(peer))) {
                inbox.fail(new LeftBehindException(group.memberId(), group.id(), leader));
            }
        } else if (isOnlyOneZero(id) && right.votes() && right.hasAnswerOf(id)
                && canBeRepairedBy(id)) {
            right.superseded();
            right.lost(
                    ("this member's log has the history ID %s, but the leader %x and a quorum of the voters have %s."
                            + " A log loses its ID if release 0.7.0 replaces it")
                            .formatted(own(), id, report(id).history()));
        }
    }

    /** Handles a report of {@code peer} about the group. */
    void reportedBy(long peer) {
        if (fence.isOwn(report(peer).durable())) {
            right.receiveCommit(peer, report(peer).durable());
        }
        if (includes(peer) || isDisputed(peer)) {
            maybeLog();
        }
        if (isOfFormerGroup(peer)) {
            right.lost(
                    ("peer %x has log entries of another history of the group, and reports that this member used to"
                            + " run on a different data directory").formatted(peer));
        }
    }

    /*
     * A sole founder continues after a loss that only outsiders prove, because nobody could repair it. But the lost disk may have had other
     * members in this group, which were away. A member that a repair has bound needs no such proof: a quorum has given it its log.
     */
    private boolean isOfFormerGroup(long peer) {
        GroupReport theirs = report(peer);
        return witnesses.knewLostRun(peer) && right.knowsMembers()
                && (own().isCommitted()
                        ? own().number() != theirs.history().number()
                        : right.isAlone())
                && theirs.history().isCommitted() && Generations.isPastStart(theirs.durable())
                && fence.isOwn(theirs.durable())
                && !Generations.isRecoveredAfter(group.status().term(), theirs.durable().index())
                && !group.members().contains(peer)
                && bindings.of(group.memberId()).equals(Binding.NONE);
    }

    private void maybeLog() {
        if (!hasLogged) {
            explain().ifPresent(why -> {
                hasLogged = true;
                LOGGER.log(group.level(Level.ERROR, "the group has two histories"),
                        why + " group=" + group.id());
            });
        }
    }

    /** The connected peers that this member ignores because of their histories, with their IDs. */
    public SortedMap<Long, HistoryId> byPeer() {
        SortedMap<Long, HistoryId> others = new TreeMap<>();
        for (long peer : ledger.reporters(group.id())) {
            if (peers.isConnected(peer)
                    && (includes(peer) || isDisputed(peer) || isIgnoredLeader(peer)
                            || hasDiverged(peer))) {
                others.put(peer, report(peer).history());
            }
        }
        return others;
    }

    /* A rollback can remove an ID, but it removes no run from a directory. */
    private boolean isDisputed(long peer) {
        return isOnlyOneZero(peer) && fence.isOwn(report(peer).durable()) && ledger.isRefused(peer)
                && witnesses.knowsMissingRun(peer);
    }

    /* After a loss, an uncommitted ID is no obstacle: the repair sets its entry aside. */
    private boolean isIgnoredLeader(long peer) {
        HistoryId theirs = report(peer).history();
        return peer == ignoredLeader
                && (isApart(peer) || (!own().isCommitted() && own().number() != 0
                        && !right.hasLoss() && theirs.isKnown()
                        && theirs.number() != own().number()));
    }

    /** Describes the problem for an operator; empty if there is none. */
    public Optional<String> explain() {
        String others = byPeer().entrySet().stream()
                .map(peer -> peer.getValue().equals(own())
                        ? "member %x has committed different entries".formatted(peer.getKey())
                        : "member %x has history %s".formatted(peer.getKey(), peer.getValue()))
                .collect(Collectors.joining(", "));
        return others.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        ("the group has two histories (split brain): member %x has history %s, but %s. One side"
                                + " was probably started on empty or wrong data directories. The sides ignore each other, and"
                                + " keep their data. Check which side has your data, and restart the members of the other side"
                                + " on their correct directories. If those are lost, export the group on these members, destroy"
                                + " it, and start it with GroupStart.JOIN and an empty state")
                                .formatted(group.memberId(), own(), others));
    }

    /* A peer that has begun again on another directory is not the voter that this member knows. */
    private boolean hasIdOf(long leader, long peer) {
        return hasReportedId(peer) && report(peer).history().equals(report(leader).history())
                && !ledger.isRefused(peer) && !witnesses.knowsMissingRun(peer);
    }

    private boolean hasReportedId(long peer) {
        return ledger.hasReport(peer, group.id()) && peers.knowsHistories(peer);
    }

    private boolean isQuorumOfOthers(LongPredicate test) {
        return 2 * voterCount(test) > group.status().electorate().voters().size();
    }

    /* Without this member. */
    private long voterCount(LongPredicate test) {
        return group.status().electorate().voters().stream()
                .filter(peer -> peer != group.memberId() && test.test(peer)).count();
    }

    private HistoryId own() {
        return group.history().id();
    }

    private GroupReport report(long peer) {
        return ledger.lastReport(peer, group.id());
    }
}
