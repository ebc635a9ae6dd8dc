// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.health;

import io.jangada.server.internal.scheduler.ClientName;
import io.jangada.server.internal.scheduler.Lane;
import io.jangada.server.internal.scheduler.Load;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The long waits and the refusals within {@link History#MEMORY}. Immutable.
 *
 * @param slowLanes each as it was when it last had a long wait
 * @param refusingLanes the lanes that have refused calls
 * @param hasLimitedRate whether a rate limit has refused calls
 * @param mostRefused at the time of the last refusal
 */
record LoadFacts(List<Load.OfLane> slowLanes, List<Lane> refusingLanes, boolean hasLimitedRate,
        Optional<ClientName> mostRefused) {

    /* Only warnings: a member that holds back a heavy client still serves the others. */
    List<Finding> judge(String name) {
        List<Finding> found = new ArrayList<>();
        List<String> causes = new ArrayList<>();
        refusingLanes.forEach(lane -> causes.add("it ran out of " + LoadNames.resource(lane)));
        if (hasLimitedRate) {
            causes.add("a rate limit was reached");
        }
        if (!causes.isEmpty()) {
            Finding refused = Finding.warning(Check.LOAD,
                    name + " refused requests in the last minute: " + String.join("; ", causes),
                    "Find the client with jangada top --sort=refused. " + (refusingLanes.isEmpty()
                            ? "Throttle that client, or raise the rate limit."
                            : remedy(refusingLanes.getFirst())));
            found.add(mostRefused.map(client -> refused.withClient("most refusals went to", client))
                    .orElse(refused));
        }
        slowLanes.forEach(lane -> found.add(longWait(name, lane)));
        return found;
    }

    private static Finding longWait(String name, Load.OfLane slow) {
        Finding waited = Finding.warning(Check.LOAD,
                name + " made requests wait "
                        + Spans.text(Duration.ofNanos(slow.longestWaitNanos()))
                        + " for " + LoadNames.resource(slow.lane()) + " in the last minute"
                        + (slow.used() < slow.capacity()
                                ? ", because a client had reached its per-client limit"
                                : ""),
                "Find the client with jangada top. " + remedy(slow.lane()));
        return slow.heaviest().map(client -> waited.withClient("the heaviest client was", client))
                .orElse(waited);
    }

    private static String remedy(Lane lane) {
        return switch (lane) {
            case OPEN_CALLS ->
                "Have that client open fewer connections, calls and watchers, or give the member more memory.";
            case LARGE_REQUESTS ->
                "Have that client send fewer large requests at a time, or give the member more memory.";
            case SMALL_RESPONSES, LARGE_RESPONSES ->
                "Check that the client reads its responses, and have it paginate large reads.";
            case SHORT_READS, LONG_READS ->
                "Reduce that client's reads, and check the member's CPU and disk.";
            case SMALL_WRITES, LARGE_WRITES ->
                "Reduce that client's writes, and check the disks of all members.";
        };
    }
}
