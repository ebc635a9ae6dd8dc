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
import io.jangada.raftnode.apply.Proposer;
import io.jangada.raftnode.group.Group;
import io.jangada.raftnode.group.GroupLoop;
import io.jangada.raftnode.group.Sleep;
import io.jangada.raftnode.peers.GroupPeers;
import io.jangada.raftnode.protocol.internal.Envelope;
import io.jangada.raftnode.protocol.internal.PeerMessage.ProposalsRefused;
import io.jangada.raftnode.recovery.VotingGroup;
import io.jangada.raftnode.snapshots.Snapshots;
import io.jangada.raftnode.storage.WalWriter;
import io.jangada.raftnode.trace.Timeline;
import java.io.IOException;
import java.util.Comparator;
import java.util.Optional;

/**
 * Receives everything that the network has for a group, and passes it to the loops. Thread-safe.
 */
public final class Inbox {
    /** The entries of all groups that may wait for the disk. One group stays below this, if its leader has the same heap. */
    private static final long WAITING_BYTES_MAX = Math.min(256L << 20,
            Runtime.getRuntime().maxMemory() / 8);

    private final Group group;
    private final GroupLoop loop;
    private final GroupPeers peers;
    private final Snapshots snapshots;
    private final WalWriter writer;
    private final Timeline timeline;
    private final Node node;
    private final VotingGroup votingGroup;
    private final Forwarded forwarded;
    private final LostProposals lost;
    private final EntryApplier<?> applier;
    private final Sleep sleep;
    private final Comparator<Long> electionOrder;

    public Inbox(Group group, GroupLoop loop, GroupPeers peers, Snapshots snapshots,
            WalWriter writer, Timeline timeline, Node node, VotingGroup votingGroup,
            Proposer<?> proposer, EntryApplier<?> applier, Sleep sleep,
            Comparator<Long> electionOrder) {
        this.group = group;
        this.loop = loop;
        this.peers = peers;
        this.snapshots = snapshots;
        this.writer = writer;
        this.timeline = timeline;
        this.node = node;
        this.votingGroup = votingGroup;
        this.forwarded = proposer.forwarded();
        this.lost = proposer.lost();
        this.applier = applier;
        this.sleep = sleep;
        this.electionOrder = electionOrder;
    }

    /** Takes a message from a peer. Returns false if it is dropped. */
    public boolean receive(Message message) {
        timeline.received(message);
        sleep.received(message);
        if (message instanceof Message.AppendRequest append) {
            peers.leaderCommitted(append.commit());
        }
        if (message instanceof Message.AppendRequest append && !append.entries().isEmpty()
                && writer.waitingBytes() > WAITING_BYTES_MAX) {
            // A leader's window limits only its own group. The leader sends the entries again.
            return false;
        }
        if (message instanceof Message.Propose proposed && !isKnown(proposed)) {
            // If this entry came into the log, every member would stop, again after each restart.
            return false;
        }
        if (message instanceof Message.Propose proposed
                && group.leads()) {
            Optional<DropReason> refusal = group.status().refusal();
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
        loop.execute(() -> forwarded.refused(refusal));
    }

    /** Tells the core that {@code peer} is unreachable. */
    public void unreachable(long peer) {
        node.step(new LocalEvent.Unreachable(peer));
    }

    /** Records that the process of {@code peer} has ended. If it led, this member looks for a successor. */
    public void gone(long peer) {
        if (group.status().isAsleep() && group.status().leader() != peer) {
            return;
        }
        loop.execute(() -> {
            lost.gone(peer);
            if (peer == group.status().leader()) {
                timeline.leaderGone(peer);
            }
        });
        node.reportGone(peer, electionOrder);
    }

    /** Ends the proposals in {@code message}, which was certainly not sent. */
    public void notSent(Message message) {
        if (message instanceof Message.Propose unsent) {
            loop.execute(() -> forwarded.refuse(unsent));
        }
    }

    /**
     * Returns where the network writes a snapshot that {@code from} offers; empty to refuse it. May
     * block. Members of earlier versions sometimes send snapshots on behalf of the leader.
     */
    public Optional<SnapshotSink> openSnapshot(long from, SnapshotOffer offer) throws IOException {
        Message.InstallSnapshot header = offer.header();
        boolean maySend = header.from() == from || group.members().contains(from);
        if (loop.isStopped() || header.to() != group.memberId() || !maySend
                || votingGroup.votingRight().isOnItsOwn()
                || votingGroup.fence().incoming(header) == null) {
            return Optional.empty();
        }
        timeline.received(header);
        if (header.snapshot().index() <= applier.index()) {
            // The core answers with the end of its log. Without that, the leader would send the
            // snapshot again.
            node.step(header);
            return Optional.empty();
        }
        return Optional.of(snapshots.receive(offer));
    }
}
