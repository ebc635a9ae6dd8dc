// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.host;

import io.jangada.network.SnapshotOffer;
import io.jangada.network.SnapshotSink;
import io.jangada.raft.DropReason;
import io.jangada.raft.confchange.ConfChangeCodec;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.EntryType;
import io.jangada.raft.model.Message;
import io.jangada.raftnode.protocol.internal.Envelope;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.state.GroupEvent;
import java.io.IOException;
import java.util.Optional;

/** Decides on the network's threads which Raft messages and snapshots reach a group. So those that it drops take no memory. Thread-safe. */
public record MessageGate(RunningNode<?> node) {
    /** The entries of all groups that may wait for the disk. One group stays below this, if its leader has the same heap. */
    private static final long WAITING_BYTES_MAX = Math.min(256L << 20,
            Runtime.getRuntime().maxMemory() / 8);

    /** Takes a message from a peer. Returns false if it is dropped. */
    public boolean receive(Message message) {
        node.timeline.received(message);
        node.sleep.received(message);
        if (message instanceof Message.AppendRequest append) {
            node.peers.leaderCommitted(append.commit());
        }
        if (message instanceof Message.AppendRequest append && !append.entries().isEmpty()
                && node.host.writer.waitingBytes() > WAITING_BYTES_MAX) {
            // A leader's window limits only its own group. The leader sends the entries again.
            return false;
        }
        if (message instanceof Message.Propose proposed && !isKnown(proposed)) {
            // If this entry came into the log, every member would stop, again after each restart.
            return false;
        }
        if (message instanceof Message.Propose proposed
                && node.group.leads()) {
            node.leadership.handOver().proposalArrived();
            Optional<DropReason> refusal = node.group.status().refusal();
            if (refusal.isPresent()) {
                return node.proposals.forwarded().refuseCommands(proposed, refusal.get())
                        .map(this::post)
                        .orElse(true);
            }
        }
        if (message instanceof Message.AppendRequest append && isUnprovenStart(append.previous())) {
            Message admitted = node.recovery.firstEntries().admit(append);
            return admitted == null || post(admitted);
        }
        if (message instanceof Message.AppendReject reject
                && !Generations.isPastStart(new EntryId(reject.term(), reject.index()))) {
            node.loop.post(new GroupEvent.StartRefused(reject.from(), reject.index()));
        }
        if (message instanceof Message.Heartbeat beat) {
            return post(withProvenCommit(beat));
        }
        // Snapshots arrive with their file, through a sink. Without the file, they are useless.
        return !(message instanceof Message.InstallSnapshot) && post(message);
    }

    /** Whether the log begins after {@code id}, and has no committed entry. It may have those of its own time as a leader. */
    private boolean isUnprovenStart(EntryId id) {
        return !Generations.isPastStart(id) && id.index() > 0
                && id.index() == node.node.status().hardState().commit();
    }

    /*
     * The leader derives a heartbeat's commit index from acknowledgements, which another process of this member may have sent. Only a log
     * that ends in the leader's term is surely a prefix of the leader's. Any other log learns the index from an append.
     */
    private Message withProvenCommit(Message.Heartbeat beat) {
        return node.node.status().last().term() == beat.term()
                ? beat
                : new Message.Heartbeat(beat.from(), beat.to(), beat.term(), 0,
                        beat.readPosition());
    }

    private boolean post(Message message) {
        return node.loop.post(new GroupEvent.Received(message));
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

    /**
     * Returns where the network writes a snapshot that {@code from} offers; empty to refuse it. May
     * block. Members of earlier versions sometimes send snapshots on behalf of the leader.
     */
    Optional<SnapshotSink> openSnapshot(long from, SnapshotOffer offer) throws IOException {
        Message.InstallSnapshot header = offer.header();
        boolean maySend = header.from() == from || node.group.members().contains(from);
        if (node.group.isStopped() || header.to() != node.group.memberId() || !maySend
                || node.host.ledger.isRefused(from)
                || node.recovery.votingRight().isOnItsOwn()
                || node.recovery.fence().incoming(header) == null) {
            return Optional.empty();
        }
        node.timeline.received(header);
        if (!Generations.isPastStart(header.snapshot().id())) {
            node.recovery.firstEntries().offered(header.snapshot());
        }
        if (header.snapshot().index() <= node.applier.index()) {
            // The core answers with the end of its log. Without that, the leader would send the
            // snapshot again.
            post(header);
            return Optional.empty();
        }
        return Optional.of(node.snapshots.receive(offer));
    }
}
