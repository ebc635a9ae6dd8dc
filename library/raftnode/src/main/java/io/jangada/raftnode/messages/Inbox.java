// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.messages;

import io.jangada.network.SnapshotOffer;
import io.jangada.network.SnapshotSink;
import io.jangada.raft.DropReason;
import io.jangada.raft.LocalEvent;
import io.jangada.raft.confchange.ConfChangeCodec;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.EntryType;
import io.jangada.raft.model.Message;
import io.jangada.raft.node.Node;
import io.jangada.raftnode.apply.EntryApplier;
import io.jangada.raftnode.apply.Forwarded;
import io.jangada.raftnode.apply.LostProposals;
import io.jangada.raftnode.entries.Envelope;
import io.jangada.raftnode.group.GroupParts;
import io.jangada.raftnode.leadership.FirstElection;
import io.jangada.raftnode.liveness.Sleep;
import io.jangada.raftnode.protocol.internal.PeerMessage.ProposalsRefused;
import io.jangada.raftnode.recovery.VotingGroup;
import java.io.IOException;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Receives everything that the network has for a group, and passes it to the loops. Thread-safe.
 */
public final class Inbox {
    /** The entries of all groups that may wait for the disk. One group stays below this, if its leader has the same heap. */
    private static final long WAITING_BYTES_MAX = Math.min(256L << 20,
            Runtime.getRuntime().maxMemory() / 8);

    private final GroupParts parts;
    private final Node node;
    private final VotingGroup votingGroup;
    private final Forwarded forwarded;
    private final LostProposals lost;
    private final EntryApplier<?> applier;
    private final Sleep sleep;
    private final BooleanSupplier stopped;

    /**
     * For one group.
     *
     * @param stopped whether the group has stopped
     */
    public Inbox(GroupParts parts, Node node, VotingGroup votingGroup, Forwarded forwarded,
            LostProposals lost,
            EntryApplier<?> applier, Sleep sleep, BooleanSupplier stopped) {
        this.parts = parts;
        this.node = node;
        this.votingGroup = votingGroup;
        this.forwarded = forwarded;
        this.lost = lost;
        this.applier = applier;
        this.sleep = sleep;
        this.stopped = stopped;
    }

    /** Takes a message from a peer. Returns false if it is dropped. */
    public boolean receive(Message message) {
        parts.timeline().received(message);
        sleep.received(message);
        if (message instanceof Message.AppendRequest append && !append.entries().isEmpty()
                && parts.host().writer().waitingBytes() > WAITING_BYTES_MAX) {
            // A leader's window limits only its own group. The leader sends the entries again.
            return false;
        }
        if (message instanceof Message.Propose proposed && !isKnown(proposed)) {
            // If this entry came into the log, every member would stop, again after each restart.
            return false;
        }
        if (message instanceof Message.Propose proposed
                && parts.standing().leader() == parts.memberId()) {
            Optional<DropReason> refusal = parts.standing().refusal();
            if (refusal.isPresent()) {
                return forwarded.refuseCommands(proposed, refusal.get()).map(node::step)
                        .orElse(true);
            }
        }
        // Snapshots arrive with their file, through a sink. Without the file, they are useless.
        return !(message instanceof Message.InstallSnapshot) && node.step(message);
    }

    private static boolean isKnown(Message.Propose proposed) {
        return proposed.entries().stream().allMatch(entry -> {
            Bytes sealed = entry.type() == EntryType.NORMAL
                    ? entry.data()
                    : ConfChangeCodec.decode(entry.type(), entry.data()).map(ConfChange::context)
                            .orElse(Bytes.EMPTY); // The core drops changes that it cannot read.
            return sealed.isEmpty() || Envelope.isSealed(sealed);
        });
    }

    /** Ends proposals of this member that the leader has refused. */
    public void refused(ProposalsRefused refusal) {
        parts.nodeLoop().execute(() -> forwarded.refused(refusal));
    }

    /** Tells the core that {@code peer} is unreachable. */
    public void unreachable(long peer) {
        node.step(new LocalEvent.Unreachable(peer));
    }

    /** Records that the process of {@code peer} has ended. If it led, this member looks for a successor. */
    public void gone(long peer) {
        if (parts.standing().isAsleep() && parts.standing().leader() != peer) {
            return;
        }
        parts.nodeLoop().execute(() -> {
            lost.gone(peer);
            if (peer == parts.standing().leader()) {
                parts.timeline().leaderGone(peer);
            }
        });
        node.reportGone(peer, FirstElection.precedence(parts.config().group()));
    }

    /** Ends the proposals in {@code message}, which was certainly not sent. */
    public void notSent(Message message) {
        if (message instanceof Message.Propose unsent) {
            parts.nodeLoop().execute(() -> forwarded.refuse(unsent));
        }
    }

    /**
     * Returns where the network writes a snapshot that {@code from} offers; empty to refuse it. May
     * block. Members of earlier versions sometimes send snapshots on behalf of the leader.
     */
    public Optional<SnapshotSink> openSnapshot(long from, SnapshotOffer offer) throws IOException {
        Message.InstallSnapshot header = offer.header();
        boolean maySend = header.from() == from || parts.members().contains(from);
        if (stopped.getAsBoolean() || header.to() != parts.memberId() || !maySend
                || votingGroup.votingRight().isOnItsOwn()
                || parts.fence().incoming(header) == null) {
            return Optional.empty();
        }
        parts.timeline().received(header);
        if (header.snapshot().index() <= applier.index()) {
            // The core answers with the end of its log. Without that, the leader would send the
            // snapshot again.
            node.step(header);
            return Optional.empty();
        }
        return Optional.of(parts.snapshots().receive(offer));
    }
}
