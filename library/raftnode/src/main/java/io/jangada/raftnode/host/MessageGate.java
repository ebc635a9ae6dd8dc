// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.host;

import io.jangada.network.SnapshotOffer;
import io.jangada.network.SnapshotSink;
import io.jangada.raft.BasicStatus;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.Message;
import io.jangada.raftnode.filter.MessageFilter;
import io.jangada.raftnode.filter.Reason;
import io.jangada.raftnode.filter.Situation;
import io.jangada.raftnode.filter.Situation.Fact;
import io.jangada.raftnode.filter.Verdict;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.repair.FirstEntries;
import io.jangada.raftnode.repair.ReportedGroup;
import io.jangada.raftnode.repair.VotingRight;
import io.jangada.raftnode.state.GroupEvent;
import io.jangada.raftnode.state.GroupStatus;
import java.io.IOException;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;

/**
 * Passes a group the Raft messages and snapshots that the {@link MessageFilter} admits. It runs on the network's threads, because a peer's
 * report must take effect before the next message on its connection. So dropped messages take no memory either. Thread-safe.
 */
public record MessageGate(RunningNode<?> node) {
    /** The entries of all groups that may wait for the disk. One group stays below this, if its leader has the same heap. */
    private static final long WAITING_BYTES_MAX = Math.min(256L << 20,
            Runtime.getRuntime().maxMemory() / 8);

    /** The network counts these drops too, as messages that a member has refused. */
    private static final Set<Reason> REFUSALS = Set.of(Reason.OTHER_GENERATION, Reason.BACKLOG,
            Reason.UNKNOWN_FORMAT, Reason.NO_SNAPSHOT_FILE);

    /** Takes a message from a peer. Returns false if this member refuses it. */
    public boolean receive(Message sent) {
        node.reported().fence().hear(sent);
        GroupStatus status = node.group.status();
        return switch (MessageFilter.decide(sent, situation(sent.from(), status))) {
            case Verdict.Pass(Message message) -> {
                node.reported().acknowledgements().record(message);
                yield deliver(message);
            }
            case Verdict.Rewrite(Message message, Reason reason) -> {
                actOn(reason, sent, status);
                yield deliver(message);
            }
            case Verdict.Drop(Reason reason) -> {
                if (reason.isAboutContent()) {
                    heard(sent);
                }
                actOn(reason, sent, status);
                yield !REFUSALS.contains(reason);
            }
        };
    }

    /** Returns where the network writes a snapshot that {@code from} offers; empty to refuse it. May block. */
    Optional<SnapshotSink> openSnapshot(long from, SnapshotOffer offer) throws IOException {
        Message.InstallSnapshot header = offer.header();
        node.reported().fence().hear(header);
        boolean isWellAddressed = header.to() == node.group.memberId()
                && (header.from() == from || node.group.members().contains(from));
        if (MessageFilter.decideSnapshot(header, isWellAddressed,
                situation(from, node.group.status())) instanceof Verdict.Drop(Reason reason)) {
            count(reason);
            return Optional.empty();
        }
        node.timeline.received(header);
        if (!Generations.isPastStart(header.snapshot().id())) {
            node.reported().firstEntries().offered(header.snapshot());
        }
        if (header.snapshot().index() <= node.applier.index()) {
            // The core answers with the end of its log. Without that, the leader would send the snapshot again.
            node.loop.post(new GroupEvent.Received(header));
            return Optional.empty();
        }
        return Optional.of(node.snapshots.receive(offer));
    }

    private Situation situation(long sender, GroupStatus status) {
        ReportedGroup recovery = node.reported();
        VotingRight right = recovery.votingRight();
        FirstEntries list = recovery.firstEntries();
        Set<Fact> facts = EnumSet.noneOf(Fact.class);
        maybeAdd(facts, Fact.STOPPED, node.group.isStopped());
        maybeAdd(facts, Fact.ON_ITS_OWN, right.isOnItsOwn());
        maybeAdd(facts, Fact.LOST_DATA, right.state() == VotingRight.State.LOST_DATA);
        maybeAdd(facts, Fact.MAY_BE_DISOWNED, node.host.lossDetection.mayBeDisowned(recovery));
        maybeAdd(facts, Fact.LIST_CONFIRMED, list.isConfirmed());
        maybeAdd(facts, Fact.BACKLOGGED, node.host.writer.waitingBytes() > WAITING_BYTES_MAX);
        maybeAdd(facts, Fact.REFUSES_COMMANDS, node.group.leads() && status.refusal().isPresent());
        maybeAdd(facts, Fact.SENDER_REFUSED, node.host.ledger.isRefused(sender));
        maybeAdd(facts, Fact.SENDER_MAY_PROVE_LOSS, node.host.lossDetection.mayProveLoss(sender));
        maybeAdd(facts, Fact.SENDER_ANSWERED, right.hasAnswerOf(sender));
        maybeAdd(facts, Fact.SENDER_CONFIRMS_LIST, list.isConfirmedBy(sender));
        maybeAdd(facts, Fact.SENDER_DENIES_LIST, list.isDeniedBy(sender));
        maybeAdd(facts, Fact.SENDER_FOUNDED_APART, list.hasOtherList(sender));
        BasicStatus core = node.node.status();
        return new Situation(recovery.fence().terms(), status.membership(), core.last(),
                core.hardState().commit(), node.host.ledger.log(sender, recovery), facts);
    }

    private static void maybeAdd(Set<Fact> facts, Fact fact, boolean holds) {
        if (holds) {
            facts.add(fact);
        }
    }

    private boolean deliver(Message message) {
        heard(message);
        if (message instanceof Message.AppendReject reject
                && !Generations.isPastStart(new EntryId(reject.term(), reject.index()))) {
            node.loop.post(new GroupEvent.StartRefused(reject.from(), reject.index()));
        }
        return node.loop.post(new GroupEvent.Received(message));
    }

    /* A peer that this member listens to is alive, even if the core cannot use its message. */
    private void heard(Message message) {
        node.timeline.received(message);
        node.sleep.received(message);
        if (message instanceof Message.AppendRequest append) {
            node.peers.leaderCommitted(append.commit());
        } else if (message instanceof Message.Propose && node.group.leads()) {
            node.leadership.handOver().proposalArrived();
        }
    }

    /* For some reasons, the sender or this group must learn what has happened. */
    private void actOn(Reason reason, Message sent, GroupStatus status) {
        count(reason);
        long sender = sent.from();
        if (reason == Reason.OTHER_GENERATION) {
            node.host.recoveries.tell(Set.of(node.group.id()),
                    notice -> node.host.peers.send(sender, notice));
        } else if (reason == Reason.OTHER_HISTORY && MessageFilter.isFromLeader(sent)) {
            node.host.lossDetection.rivalHeard(node.reported(), sender);
        } else if (reason == Reason.UNCHECKED_MEMBER_LIST) {
            node.reported().firstEntries().maybeAskAgain(sender);
        } else if (reason == Reason.DISK_FULL && sent instanceof Message.Propose proposed) {
            node.proposals.forwarded().refuseCommands(proposed, status.refusal().orElseThrow());
        }
    }

    private void count(Reason reason) {
        node.host.instruments.messageFiltered(node.group.id(), reason.label());
    }
}
