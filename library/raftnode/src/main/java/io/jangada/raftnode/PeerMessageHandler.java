// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import io.jangada.raftnode.gossip.Introductions;
import io.jangada.raftnode.liveness.Liveness;
import io.jangada.raftnode.messages.Questions;
import io.jangada.raftnode.placement.Placement;
import io.jangada.raftnode.protocol.internal.PeerMessage;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Passes each {@link PeerMessage} that arrives to the part of the host that handles it. The network's threads call it; it never blocks. */
final class PeerMessageHandler {
    private final Introductions introductions;
    private final Liveness liveness;
    private final Questions questions;
    private final Placement placement;
    private final Map<Long, RunningNode<?>> groups;

    /** @param groups a thread-safe view of the host's groups */
    PeerMessageHandler(Introductions introductions, Liveness liveness, Questions questions,
            Placement placement,
            Map<Long, RunningNode<?>> groups) {
        this.introductions = introductions;
        this.liveness = liveness;
        this.questions = questions;
        this.placement = placement;
        this.groups = groups;
    }

    /** Handles {@code message}. {@code reply} reaches the process that sent it, even if two processes run as the member {@code from}. */
    void handle(long from, PeerMessage message, Consumer<PeerMessage> reply) {
        switch (message) {
            case PeerMessage.Introduction introduction -> {
                introductions.receive(from, introduction, reply);
                liveness.receive(from, introduction);
            }
            case PeerMessage.HostHeartbeat heartbeat -> liveness.receive(from, heartbeat);
            case PeerMessage.RecoveryAnswer answer -> introductions.receive(from, answer);
            case PeerMessage.ReportPage page -> introductions.receive(from, page, reply);
            case PeerMessage.PageAnswer answer -> introductions.receive(from, answer);
            case PeerMessage.PagesWanted ignored -> introductions.pagesWanted(from);
            case PeerMessage.ProposalsRefused refusal ->
                group(refusal.group()).ifPresent(node -> node.inbox().refused(refusal));
            case PeerMessage.Removed removal ->
                group(removal.group())
                        .ifPresent(node -> RemovalNotices.receive(node, from, removal));
            case PeerMessage.LeaderOffer offer -> placement.receive(from, offer, reply);
            case PeerMessage.LeaderAnswer answer -> placement.receive(from, answer);
            case PeerMessage.Question question -> questions.receive(from, question, reply);
            case PeerMessage.Answer answer -> questions.receive(from, answer);
        }
    }

    private Optional<RunningNode<?>> group(long id) {
        return Optional.ofNullable(groups.get(id));
    }
}
