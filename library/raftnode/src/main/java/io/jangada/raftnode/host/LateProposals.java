// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.host;

import io.jangada.raftnode.AskResult;
import io.jangada.raftnode.leadership.HandOver;
import io.jangada.raftnode.leadership.LeaderDrain;
import io.jangada.raftnode.protocol.internal.PeerMessage;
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
final class LateProposals {
    private final OpenHost host;
    private final Runnable stop;
    private final long deadlineNanos;

    /** For a host that begins to close now. */
    LateProposals(OpenHost host, Runnable stop) {
        this.host = host;
        this.stop = stop;
        deadlineNanos = host.clock.nanos() + LeaderDrain.HOST_NANOS_MAX;
    }

    /** Stops the host when no more proposals are likely to come, or the time is up. */
    void await() {
        List<RunningNode<?>> expecting = host.groups.all().stream()
                .filter(node -> node.leadership.handOver().expectsProposals()).toList();
        if (expecting.isEmpty()) {
            stop.run();
        } else if (!hasTime()) {
            afterRoundTrip(stop);
        } else if (expecting.stream().anyMatch(node -> node.group.leads())) {
            afterRoundTrip(this::await);
        } else {
            var answers = ping(expecting);
            var unusedEnd = CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
                    .thenRun(() -> pinged(answers));
        }
    }

    /* Only the response's arrival matters. Released hosts answer this request too, and it changes nothing. */
    private Collection<CompletableFuture<AskResult>> ping(List<RunningNode<?>> nodes) {
        Map<Long, CompletableFuture<AskResult>> answers = new TreeMap<>();
        for (RunningNode<?> node : nodes) {
            for (long member : node.group.members()) {
                if (member != node.group.memberId()) {
                    var unusedAnswer = answers.computeIfAbsent(member,
                            peer -> host.questions.ask(peer,
                                    number -> new PeerMessage.LogEndWanted(number, node.group.id()),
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
        return deadlineNanos - host.clock.nanos() >= HandOver.ROUND_TRIP_MAX.toNanos();
    }

    private void afterRoundTrip(Runnable step) {
        host.nodeLoop.schedule(step, HandOver.ROUND_TRIP_MAX.toNanos());
    }
}
