// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.services.health;

import io.jangada.server.internal.scheduler.ClientName;
import io.jangada.server.internal.scheduler.Lane;
import io.jangada.server.internal.scheduler.Load;
import io.jangada.server.internal.services.load.LoadNames;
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
        refusingLanes.forEach(lane -> causes.add("it lacked " + LoadNames.resource(lane)));
        if (hasLimitedRate) {
            causes.add("a rate limit was reached");
        }
        if (!causes.isEmpty()) {
            Finding refused = Finding.warning(Check.LOAD,
                    name + " refused requests in the last minute: " + String.join("; ", causes),
                    "Find the client with jangada top --sort=refused. " + (refusingLanes.isEmpty()
                            ? "Slow it down, or raise the limit."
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
                                ? "; a client had used up its own share"
                                : ""),
                "Find the client with jangada top. " + remedy(slow.lane()));
        return slow.heaviest().map(client -> waited.withClient("the largest share went to", client))
                .orElse(waited);
    }

    private static String remedy(Lane lane) {
        return switch (lane) {
            case OPEN_CALLS ->
                "Let it open fewer connections, calls and watchers, or give the member more memory.";
            case LARGE_REQUESTS ->
                "Let it send fewer large requests at a time, or give the member more memory.";
            case SMALL_RESPONSES, LARGE_RESPONSES ->
                "Check that it reads its responses, and let it read in pages.";
            case SHORT_READS, LONG_READS ->
                "Let it read less, and check the member's CPU and disk.";
            case SMALL_WRITES, LARGE_WRITES ->
                "Let it write less, and check the disks of all members.";
        };
    }
}
