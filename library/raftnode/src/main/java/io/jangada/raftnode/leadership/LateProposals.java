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
 * <p>The host stays until it no longer leads, then until its connected followers respond, and then for one more round trip. Immutable.
 *
 * @param begunNanos when the host began to close
 */
public record LateProposals(Groups<HandOver> groups, Questions questions, EventLoop nodeLoop,
        Clock clock, Runnable stop, long begunNanos) {

    /** Stops the host when no more proposals are likely to come, or the time is up. */
    public void await() {
        List<Group> expecting = groups.stream().filter(HandOver::expectsProposals)
                .map(HandOver::group).toList();
        if (expecting.isEmpty()) {
            stop.run();
        } else if (!hasTime()) {
            afterRoundTrip(stop);
        } else if (expecting.stream().anyMatch(Group::leads)) {
            afterRoundTrip(this::await);
        } else {
            var answers = ping(expecting);
            var _ = CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
                    .thenRun(() -> pinged(answers));
        }
    }

    /* Only the response's arrival matters. The request changes nothing. */
    private Collection<CompletableFuture<AskResult>> ping(List<Group> expecting) {
        Map<Long, CompletableFuture<AskResult>> answers = new TreeMap<>();
        for (Group group : expecting) {
            for (long member : group.members()) {
                if (member != group.memberId()) {
                    var _ = answers.computeIfAbsent(member,
                            peer -> questions.ask(peer,
                                    number -> new PeerMessage.LogEndWanted(number, group.id()),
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
        return begunNanos + LeaderDrain.HOST_NANOS_MAX - clock.nanos() >= HandOver.ROUND_TRIP_MAX
                .toNanos();
    }

    private void afterRoundTrip(Runnable step) {
        nodeLoop.schedule(step, HandOver.ROUND_TRIP_MAX.toNanos());
    }
}
