// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.host;

import io.jangada.network.Network;
import io.jangada.network.NetworkListener;
import io.jangada.network.SnapshotOffer;
import io.jangada.network.SnapshotSink;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.Message;
import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.creation.NewGroups;
import io.jangada.raftnode.gossip.Introductions;
import io.jangada.raftnode.gossip.RecoveryNotices;
import io.jangada.raftnode.leadership.LeaderBalancer;
import io.jangada.raftnode.peers.Heartbeats;
import io.jangada.raftnode.peers.Peers;
import io.jangada.raftnode.peers.Questions;
import io.jangada.raftnode.peers.UnknownGroups;
import io.jangada.raftnode.protocol.internal.ChangeAnswer;
import io.jangada.raftnode.protocol.internal.GroupSet;
import io.jangada.raftnode.protocol.internal.MemberAddresses;
import io.jangada.raftnode.protocol.internal.PeerMessage;
import io.jangada.raftnode.state.GroupEvent;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Passes all that the network delivers to the part of the host that handles it. The network's threads call it.
 *
 * <p>It drops all but the introductions of a peer that is {@linkplain Peers#isTooOld too old}. Before the first one, a peer's release is
 * unknown, so its Raft messages and snapshots are dropped too. Its replies still pass: a second process with this member's ID gets nothing
 * else, and must learn from them that it has to stop. They give no right to vote until the introduction has arrived.
 */
record PeerMessageHandler(long clusterId, GroupRegistry groups, EventLoop nodeLoop, Peers peers,
        Heartbeats heartbeats, Introductions introductions, Questions questions,
        LeaderBalancer balancer, UnknownGroups unknownGroups, NewGroups newGroups,
        RecoveryNotices recoveries) implements NetworkListener {

    @Override
    public boolean receive(long group, Message sent) {
        if (!peers.isAccepted(sent.from())) {
            return !peers.isTooOld(sent.from()); // Entries have their own connection, and may overtake the introduction.
        }
        RunningNode<?> node = groups.get(group);
        if (node == null || !node.isOpen()) {
            unknownGroups.heard(group, sent.from());
            return false;
        }
        return node.gate().receive(sent);
    }

    @Override
    public void note(long from, Bytes note, Consumer<Bytes> reply) {
        PeerMessage.decode(note).filter(
                message -> message instanceof PeerMessage.Introduction || !peers.isTooOld(from))
                .ifPresent(
                        message -> handle(from, message, answer -> reply.accept(answer.encode())));
    }

    /** {@code reply} reaches the process that sent the message, even if two processes run as the member {@code from}. */
    private void handle(long from, PeerMessage message, Consumer<PeerMessage> reply) {
        switch (message) {
            case PeerMessage.Introduction older when older.isTooOld() ->
                introductions.refuse(from, older);
            case PeerMessage.Introduction introduction -> introduced(from, introduction, reply);
            case PeerMessage.HostHeartbeat heartbeat -> heartbeats.receive(from, heartbeat);
            case PeerMessage.ReportAnswer answer -> introductions.receive(from, answer);
            case PeerMessage.ReportPage page -> {
                recoveries.tell(page.report().asks().named(), reply);
                introductions.receive(from, page, reply);
            }
            case PeerMessage.PageAnswer answer -> introductions.receive(from, answer);
            case PeerMessage.PagesWanted _ -> introductions.pagesWanted(from);
            case PeerMessage.ProposalsRefused refusal ->
                group(refusal.group())
                        .ifPresent(node -> node.proposals().forwarded().refused(refusal));
            case PeerMessage.Removed(long group, long index) ->
                post(group, new GroupEvent.RemovalReported(from, index));
            case PeerMessage.LeaderOffer offer ->
                nodeLoop.execute(() -> balancer.receive(from, offer, reply));
            case PeerMessage.LeaderAnswer answer ->
                nodeLoop.execute(() -> balancer.receive(from, answer));
            case PeerMessage.Question question -> questions.receive(from, question, reply);
            case PeerMessage.Answer answer -> questions.receive(from, answer);
            case PeerMessage.ChecksumWanted asked -> answer(asked.number(), reply,
                    group(asked.group()).map(node -> node.checksum(asked))
                            .orElse(CompletableFuture.completedFuture(Bytes.EMPTY)));
            case PeerMessage.ChangeWanted asked -> answer(asked.number(), reply,
                    group(asked.group()).map(node -> node.membership().answer(asked.change()))
                            .orElse(CompletableFuture.completedFuture(ChangeAnswer.NOT_HERE))
                            .thenApply(ChangeAnswer::encode));
            case PeerMessage.LogEndWanted asked ->
                reply.accept(new PeerMessage.Answer(asked.number(),
                        group(asked.group()).map(node -> node.recovery().survivor().logEnd(from))
                                .orElse(Bytes.EMPTY)));
            case PeerMessage.HistoryWanted asked -> answer(asked.number(), reply,
                    newGroups.history(asked.group(), asked.generation(), asked.route()));
            case PeerMessage.DeclaredNew told -> answer(told.number(), reply,
                    newGroups.accept(told.group(), told.first(), told.run()));
            case PeerMessage.Superseded notice -> recoveries.receive(notice, reply);
            case PeerMessage.LineageKnown known -> recoveries.receive(from, known);
        }
    }

    private static void answer(long number, Consumer<PeerMessage> reply,
            CompletableFuture<Bytes> body) {
        CompletableFuture<?> _ = body
                .thenAccept(known -> reply.accept(new PeerMessage.Answer(number, known)));
    }

    /* All groups wake if the state of the peer's disk has changed. */
    private void introduced(long from, PeerMessage.Introduction now, Consumer<PeerMessage> reply) {
        PeerMessage.Introduction before = peers.introduction(from);
        // A peer that starts asks about its groups before it votes. So it hears of a recovery before it gets the answer.
        recoveries.tell(now.report().asks().named(), reply);
        recoveries.introduced(from, now.report().run(), reply);
        introductions.receive(from, now, reply);
        if (!now.fullDisks().equals(before == null ? GroupSet.NONE : before.fullDisks())) {
            nodeLoop.execute(() -> groups.handleInAll(new GroupEvent.PeerChanged()));
        }
    }

    @Override
    public void unreachable(long group, long peer) {
        post(group, new GroupEvent.Unreachable(peer));
    }

    @Override
    public void dropped(long group, Message message) {
        if (message instanceof Message.Propose unsent) {
            group(group).ifPresent(node -> node.proposals().forwarded().notSent(unsent));
        }
    }

    @Override
    public void connected(long peer) {
        introductions.introduce(peer);
        peers.connected(peer);
    }

    @Override
    public void gone(long peer) {
        nodeLoop.execute(() -> { // The cores run after this task, and so see the peer's rows gone.
            groups.handleInAll(new GroupEvent.PeerGone(peer));
            heartbeats.gone(peer);
        });
    }

    /**
     * A refusal names no group, so it is proof only if removals are final. The peer need not be a known member: it may have joined after
     * the removal.
     */
    @Override
    public void removedBy(long peer) {
        if (peers.areRemovalsFinal() && !peers.isTooOld(peer)) {
            groups.all().forEach(node -> node.inbox().post(new GroupEvent.RemovedBy(peer)));
        }
    }

    @Override
    public Optional<Bytes> roster(long group) {
        return group(group)
                .map(node -> MemberAddresses
                        .encodeRoster(clusterId, node.peers().roster()))
                .filter(roster -> roster.size() <= Network.NOTE_BYTES_MAX);
    }

    @Override
    public Optional<SnapshotSink> openSnapshot(long group, long from, SnapshotOffer offer)
            throws IOException {
        Optional<RunningNode<?>> node = group(group);
        return node.isEmpty() || !peers.isAccepted(from)
                ? Optional.empty()
                : node.get().gate().openSnapshot(from, offer);
    }

    private void post(long group, GroupEvent event) {
        group(group).ifPresent(node -> node.inbox().post(event));
    }

    private Optional<RunningNode<?>> group(long id) {
        return Optional.<RunningNode<?>>ofNullable(groups.get(id)).filter(RunningNode::isOpen);
    }
}
