// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.filter;

import io.jangada.network.SnapshotOffer;
import io.jangada.network.SnapshotSink;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.Message;
import io.jangada.raftnode.apply.EntryApplier;
import io.jangada.raftnode.leadership.HandOver;
import io.jangada.raftnode.peers.GroupPeers;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.repair.ReportedGroup;
import io.jangada.raftnode.snapshots.Snapshots;
import io.jangada.raftnode.state.GroupEvent;
import io.jangada.raftnode.state.GroupStatus;
import io.jangada.raftnode.state.Sleep;
import io.jangada.raftnode.trace.Timeline;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;

/**
 * Passes a group the Raft messages and snapshots that the {@link MessageFilter} admits. It runs on the network's threads, because a peer's
 * report must take effect before the next message on its connection. So dropped messages take no memory either. Thread-safe.
 */
public record MessageGate(ReportedGroup own, Situations situations, Drops drops, Timeline timeline,
        Sleep sleep, GroupPeers peers, HandOver handOver, EntryApplier<?> applier,
        Snapshots snapshots) {

    /** The network counts these drops too, as messages that a member has refused. */
    private static final Set<Reason> REFUSALS = Set.of(Reason.OTHER_GENERATION, Reason.BACKLOG,
            Reason.UNKNOWN_FORMAT, Reason.NO_SNAPSHOT_FILE);

    /** Takes a message from a peer. Returns false if this member refuses it. */
    public boolean receive(Message sent) {
        own.fence().hear(sent);
        GroupStatus status = own.group().status();
        return switch (MessageFilter.decide(sent, situations.of(sent.from(), sent, status))) {
            case Verdict.Pass(Message message) -> {
                own.acknowledgements().record(message);
                yield deliver(message);
            }
            case Verdict.Rewrite(Message message, Reason reason) -> {
                drops.actOn(reason, sent, status);
                yield deliver(message);
            }
            case Verdict.Drop(Reason reason) -> {
                if (reason.isAboutContent()) {
                    heard(sent);
                }
                drops.actOn(reason, sent, status);
                yield !REFUSALS.contains(reason);
            }
        };
    }

    /** Returns where the network writes a snapshot that {@code from} offers; empty to refuse it. May block. */
    public Optional<SnapshotSink> openSnapshot(long from, SnapshotOffer offer) throws IOException {
        Message.InstallSnapshot header = offer.header();
        own.fence().hear(header);
        boolean isWellAddressed = header.to() == own.group().memberId() && header.from() == from;
        if (MessageFilter.decideSnapshot(header, isWellAddressed,
                situations.of(from, header,
                        own.group().status())) instanceof Verdict.Drop(Reason reason)) {
            drops.count(reason);
            return Optional.empty();
        }
        if (!own.votingRight().admits(header.snapshot())) {
            drops.count(Reason.AWAITS_REPAIR);
            return Optional.empty();
        }
        timeline.received(header);
        if (!Generations.isPastStart(header.snapshot().id())) {
            own.firstEntries().offered(header.snapshot());
        }
        if (header.snapshot().index() <= applier.index()) {
            // The core answers with the end of its log. Without that, the leader would send the snapshot again.
            own.inbox().post(new GroupEvent.Received(header));
            return Optional.empty();
        }
        return Optional.of(snapshots.receive(offer));
    }

    private boolean deliver(Message message) {
        heard(message);
        if (message instanceof Message.AppendReject reject
                && !Generations.isPastStart(new EntryId(reject.term(), reject.index()))) {
            own.repair().startRefused(reject.from(), reject.index());
        }
        return own.inbox().post(new GroupEvent.Received(message));
    }

    /* A peer that this member listens to is alive, even if the core cannot use its message. */
    private void heard(Message message) {
        timeline.received(message);
        sleep.received(message);
        if (message instanceof Message.AppendRequest append) {
            peers.leaderCommitted(append.commit());
        } else if (message instanceof Message.Propose && own.group().leads()) {
            handOver.proposalArrived();
        }
    }
}
