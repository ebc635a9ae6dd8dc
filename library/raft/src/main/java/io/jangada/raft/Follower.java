// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.Message;
import java.util.List;

/**
 * The role of a member that takes entries from the leader. It campaigns if it hears no leader (Raft
 * thesis 3.4, 3.5).
 */
final class Follower implements Role {
    private final Raft raft;
    /**
     * If this member was abstaining when the leader told it to take over: the number of ticks for
     * which the leader will still wait.
     */
    private int takeOverTicks;

    Follower(Raft raft) {
        this.raft = raft;
    }

    @Override
    public RoleName name() {
        return RoleName.FOLLOWER;
    }

    @Override
    public void tick() {
        takeOverTicks = Math.max(0, takeOverTicks - 1);
        raft.election().tick();
    }

    @Override
    public ProposeOutcome propose(Message.Propose proposal) {
        long leader = raft.leader();
        if (leader == 0) {
            return raft.dropProposal(DropReason.NO_LEADER);
        }
        if (!raft.config().forwardProposals()) {
            return raft.dropProposal(DropReason.FORWARDING_DISABLED);
        }
        raft.outbox().send(new Message.Propose(proposal.from(), leader, proposal.entries()));
        return new ProposeOutcome.Forwarded(leader);
    }

    @Override
    public ReadOutcome readIndex(long from, Bytes context) {
        long leader = raft.leader();
        if (leader == 0) {
            raft.tracer().readDropped(DropReason.NO_LEADER, raft.term());
            return new ReadOutcome.Dropped(DropReason.NO_LEADER, 0);
        }
        if (from == raft.id() && !raft.forwardedReads().add(context)) {
            raft.tracer().readDropped(DropReason.OVERLOADED, raft.term());
            return new ReadOutcome.Dropped(DropReason.OVERLOADED, leader);
        }
        raft.outbox().send(new Message.ReadIndexRequest(from, leader, context));
        return new ReadOutcome.Accepted(leader);
    }

    @Override
    public TransferOutcome transferTo(long target) {
        long leader = raft.leader();
        if (leader == 0) {
            raft.tracer().transferDropped(raft.term());
            return new TransferOutcome.Dropped(DropReason.NO_LEADER, 0);
        }
        raft.outbox().send(new Message.TransferLeader(target, leader, raft.term()));
        return new TransferOutcome.Accepted(leader);
    }

    @Override
    public StepOutcome handleAppend(Message.AppendRequest message) {
        raft.heardFrom(message.from());
        RaftLog log = raft.log();
        EntryId previous = message.previous();
        if (previous.index() < log.committed()) {
            acknowledge(message.from(), log.committed());
        } else if (!log.matches(previous)) {
            reject(message);
        } else if (hasRoomFor(message.entries())) {
            long last = log.appendMatching(previous, message.entries(), message.commit());
            raft.shown(last);
            acknowledge(message.from(), last);
        } else {
            rejectForRoom(message);
        }
        return StepOutcome.ACCEPTED;
    }

    private boolean hasRoomFor(List<Entry> entries) {
        long max = raft.config().maxUnstableBytes();
        return max == 0 || raft.log().unstable().bytes() < max
                || raft.log().firstMissing(entries) == entries.size();
    }

    /**
     * Refuses an append because too many entries wait for storage. 1. Storage is slow, and one or
     * more leaders have sent more entries than this member may hold. 2. The refusal waits, like all
     * responses to appends, until all currently unstable entries are durable. So there is room when
     * the leader receives it. 3. Until then, the leader's window is full or fills up. Then the
     * leader continues after the last acknowledged entry.
     */
    private void rejectForRoom(Message.AppendRequest message) {
        raft.tracer().appendRefusedForRoom(raft.log().unstable().bytes(), message.previous(),
                message.from());
        raft.outbox().sendAfterAppend(new Message.AppendReject(raft.id(), message.from(),
                raft.term(), message.previous().index(), raft.log().last()));
    }

    /**
     * Refuses an append, with a hint where the logs may match. The hint is this log's last entry at
     * or before the refused index whose term is not above the refused term. No later entry can
     * match.
     */
    private void reject(Message.AppendRequest message) {
        RaftLog log = raft.log();
        EntryId previous = message.previous();
        raft.tracer().appendRefused(log.termOrZero(previous.index()), previous, message.from());
        EntryId hint = log.findConflictByTerm(Math.min(previous.index(), log.lastIndex()),
                previous.term());
        raft.outbox().sendAfterAppend(new Message.AppendReject(raft.id(), message.from(),
                raft.term(), previous.index(), hint));
    }

    private void acknowledge(long to, long index) {
        raft.outbox().sendAfterAppend(
                new Message.AppendResponse(raft.id(), to, raft.term(), index));
    }

    @Override
    public StepOutcome handleHeartbeat(Message.Heartbeat message) {
        raft.heardFrom(message.from());
        long commit = raft.committedBy(message);
        if (commit > raft.log().lastIndex()) {
            return raft.malformed(message,
                    "the heartbeat's commit index is beyond the end of this member's log");
        }
        raft.log().commitTo(commit);
        raft.outbox().send(new Message.HeartbeatResponse(raft.id(), message.from(), raft.term(),
                message.readPosition()));
        return StepOutcome.ACCEPTED;
    }

    @Override
    public StepOutcome handleSnapshot(Message.InstallSnapshot message) {
        raft.heardFrom(message.from());
        EntryId id = message.snapshot().id();
        switch (raft.membership().restore(message.snapshot())) {
            case RESTORED -> {
                raft.tracer().acceptedSnapshot(raft.log().committed(), id);
                acknowledge(message.from(), raft.log().lastIndex());
            }
            case IGNORED -> {
                raft.tracer().ignoredSnapshot(raft.log().committed(), id);
                acknowledge(message.from(), raft.log().committed());
            }
            case MALFORMED -> {
                return raft.malformed(message, "the snapshot has an invalid configuration");
            }
        }
        return StepOutcome.ACCEPTED;
    }

    @Override
    public StepOutcome handleReadIndexResponse(Message.ReadIndexResponse message) {
        raft.forwardedReads().answered(message.context(), message.index());
        return StepOutcome.ACCEPTED;
    }

    @Override
    public StepOutcome handleTimeoutNow(Message.TimeoutNow message) {
        /*
         * The sender must be the leader of this term. A member that gets this message has
         * acknowledged the leader's whole log, which ends with an entry of the leader's term. So it
         * knows the leader, unless it has restarted since.
         */
        boolean hasRestarted = raft.leader() == 0 && raft.log().last().term() == message.term();
        if (raft.leader() != message.from() && !hasRestarted) {
            return raft.malformed(message,
                    "received TimeoutNow from a member that is not the leader");
        }
        raft.tracer().timeoutNowReceived(message.from(), raft.term());
        takeOverTicks = raft.abstains() ? raft.config().electionTimeoutTicks() : 0;
        raft.election().start(Election.Cause.TRANSFER);
        return StepOutcome.ACCEPTED;
    }

    /*
     * Campaigns now if a transfer is still waiting. A member abstains for a moment after each
     * start. The leader sends TimeoutNow once, and refuses proposals while it waits.
     */
    @Override
    public void handleVotesAgain() {
        if (takeOverTicks > 0) {
            takeOverTicks = 0;
            raft.election().start(Election.Cause.TRANSFER);
        }
    }

    @Override
    public void forgetLeader() {
        if (raft.config().readOnly() == ReadOnlyMode.LEASE) {
            raft.tracer().forgetLeaderIgnored();
        } else if (raft.leader() != 0) {
            raft.tracer().leaderForgotten(raft.leader(), raft.term());
            raft.forgetLeader();
        }
    }
}
