// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.creation;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.protocol.internal.GroupHistory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Asks this host about a group, then its peers, then theirs, and so on. A host with a new disk knows few others, so peers relay the
 * question. Each host gets it once. For one survey; each round begins after the one before it has ended.
 */
final class HistorySurvey {
    private final Function<List<Long>, CompletableFuture<Bytes>> askAlong;
    /** By host, the peers that lead to it, and then the host itself. This host's own route is empty. */
    private final Map<Long, List<Long>> routes = new TreeMap<>();
    private final Map<Long, GroupHistory> answers = new TreeMap<>();

    /** @param askAlong asks the host at the end of a route; the result is empty if that host is silent */
    HistorySurvey(Function<List<Long>, CompletableFuture<Bytes>> askAlong) {
        this.askAlong = askAlong;
    }

    /** The answers, in the order of their hosts. */
    CompletableFuture<Map<Long, GroupHistory>> beginAt(long self) {
        return ask(Map.of(self, List.of()));
    }

    private CompletableFuture<Map<Long, GroupHistory>> ask(Map<Long, List<Long>> round) {
        if (round.isEmpty()) {
            return CompletableFuture.completedFuture(answers);
        }
        routes.putAll(round);
        Map<Long, CompletableFuture<Bytes>> open = new TreeMap<>();
        round.forEach((id, route) -> open.put(id, askAlong.apply(route)));
        return CompletableFuture.allOf(open.values().toArray(CompletableFuture<?>[]::new))
                .thenCompose(_ -> {
                    open.forEach((id, body) -> GroupHistory.decode(body.join())
                            .ifPresent(history -> answers.put(id, history)));
                    return ask(nextRound());
                });
    }

    private Map<Long, List<Long>> nextRound() {
        Map<Long, List<Long>> round = new TreeMap<>();
        answers.forEach((relay, history) -> {
            for (long id : history.connected()) {
                if (!routes.containsKey(id) && !round.containsKey(id)) {
                    List<Long> route = new ArrayList<>(routes.getOrDefault(relay, List.of()));
                    route.add(id);
                    round.put(id, route);
                }
            }
        });
        return round;
    }
}
