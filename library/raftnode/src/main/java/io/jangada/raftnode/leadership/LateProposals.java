// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.leadership;

import io.jangada.raftnode.AskResult;
import io.jangada.raftnode.Clock;
import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.peers.Questions;
import io.jangada.raftnode.protocol.internal.PeerMessage;
import io.jangada.raftnode.state.Group;
import io.jangada.raftnode.state.Groups;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Keeps a closing host running for the proposals that followers forward until they hear of the next leader. The host refuses these proposals
 * or passes them on. If it stopped, their outcome would be unknown.
 *
 * <p>The host stays until it no longer leads, then until its connected followers respond, and then for one more round trip. Thread-safe:
 * no mutable state.
 */
public final class LateProposals {
    /** A group, with its hand-over. */
    public record Leaving(Group group, HandOver handOver) {}

    private final Groups<Leaving> groups;
    private final Questions questions;
    private final EventLoop nodeLoop;
    private final Clock clock;
    private final Runnable stop;
    private final long deadlineNanos;

    /** For a host that begins to close now. */
    public LateProposals(Groups<Leaving> groups, Questions questions, EventLoop nodeLoop,
            Clock clock,
            Runnable stop) {
        this.groups = groups;
        this.questions = questions;
        this.nodeLoop = nodeLoop;
        this.clock = clock;
        this.stop = stop;
        deadlineNanos = clock.nanos() + LeaderDrain.HOST_NANOS_MAX;
    }

    /** Stops the host when no more proposals are likely to come, or the time is up. */
    public void await() {
        List<Leaving> expecting = groups.stream()
                .filter(node -> node.handOver().expectsProposals()).toList();
        if (expecting.isEmpty()) {
            stop.run();
        } else if (!hasTime()) {
            afterRoundTrip(stop);
        } else if (expecting.stream().anyMatch(node -> node.group().leads())) {
            afterRoundTrip(this::await);
        } else {
            var answers = ping(expecting);
            var _ = CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
                    .thenRun(() -> pinged(answers));
        }
    }

    /* Only the response's arrival matters. The request changes nothing. */
    private Collection<CompletableFuture<AskResult>> ping(List<Leaving> nodes) {
        Map<Long, CompletableFuture<AskResult>> answers = new TreeMap<>();
        for (Leaving node : nodes) {
            for (long member : node.group().members()) {
                if (member != node.group().memberId()) {
                    var _ = answers.computeIfAbsent(member,
                            peer -> questions.ask(peer,
                                    number -> new PeerMessage.LogEndWanted(number,
                                            node.group().id()),
                                    HandOver.ROUND_TRIP_MAX));
                }
            }
        }
        return answers.values();
    }

    private void pinged(Collection<CompletableFuture<AskResult>> answers) {
        if (answers.stream().anyMatch(one -> one.getNow(null) instanceof AskResult.Unknown)) {
            await();
        } else {
            afterRoundTrip(stop);
        }
    }

    private boolean hasTime() {
        return deadlineNanos - clock.nanos() >= HandOver.ROUND_TRIP_MAX.toNanos();
    }

    private void afterRoundTrip(Runnable step) {
        nodeLoop.schedule(step, HandOver.ROUND_TRIP_MAX.toNanos());
    }
}
