// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client;

import io.jangada.client.internal.Failure;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Chooses the hosts for the attempts of one operation, in rounds. A round tries each host at most once: the leader, the other members,
 * all other known hosts, and last those whose connection has failed, unless they are {@linkplain Absence retired}.
 * A host that does not serve the group names its current and former peers. Belongs to the client's loop.
 *
 * <p>If a member answers, the group probably just elects a leader, so the round ends after the members. But that member may have missed
 * its own removal. So every fourth round asks all hosts anyway.
 */
final class Search {
    private static final int ROUNDS_PER_FULL_ROUND = 4;

    private final Route route;
    private final boolean prefersLeader;
    private final Set<Host> tried = new HashSet<>();
    private final List<Failure> failures = new ArrayList<>();
    private final Absence absence;
    /** The hosts without which the last round has ended. */
    private List<Host> retired = List.of();
    private int round = 1;
    private boolean isNowhere;
    /** The words of a host on which the group has failed. The others may only say that they have no leader. */
    private String groupFailure = "";
    private String explanation = "";

    Search(Route route, boolean prefersLeader) {
        this.route = route;
        this.prefersLeader = prefersLeader;
        absence = new Absence(route);
    }

    /** The next host, other than those that still owe an answer; empty at the end of the round. */
    Optional<Host> next(List<Host> awaited) {
        tried.addAll(awaited);
        Optional<Host> next = firstSound(route.members(prefersLeader));
        if (next.isEmpty()
                && (!failures.contains(Failure.REFUSED) || round % ROUNDS_PER_FULL_ROUND == 0)) {
            List<Host> all = route.allHosts();
            if (absence.isComplete()) {
                all.forEach(Host::maybeConnect); // Retired hosts may drop all packets. Their timeouts then overlap.
            }
            next = firstSound(all).or(() -> all.stream()
                    .filter(host -> !tried.contains(host) && !absence.isRetired(host)).findFirst());
        }
        next.ifPresent(tried::add);
        return next;
    }

    private Optional<Host> firstSound(List<Host> hosts) {
        for (Host host : hosts) {
            if (host.hasFailed()) {
                host.maybeConnect(); // No request waits for this, but later ones can use the host again.
            } else if (!tried.contains(host)) {
                return Optional.of(host);
            }
        }
        return Optional.empty();
    }

    /** Records a failed attempt. A host without the group explains least, so its words replace no others. */
    void failed(Attempt attempt, Failure failure, String why) {
        failures.add(failure);
        if (failure == Failure.NOT_HERE) {
            absence.denied(attempt.host(), attempt.placement());
        } else {
            isNowhere = false;
        }
        if (failure == Failure.GROUP_FAILED) {
            groupFailure = why;
        }
        if (failure != Failure.NOT_HERE || explanation.isEmpty()) {
            explanation = why;
        }
    }

    boolean isRejectedByAll() {
        return Collections.frequency(failures, Failure.REJECTED) >= tried.size();
    }

    /** Prepares the next round, and returns the pause before it in nanoseconds. */
    long endRound() {
        retired = route.allHosts().stream().filter(absence::isRetired).toList();
        isNowhere = tried.stream().allMatch(absence::rulesOut)
                && (retired.isEmpty() || groupFailure.isEmpty());
        absence.clear();
        tried.clear();
        failures.clear();
        return Pauses.nanosAfter(round++);
    }

    /** Why the search has had no success; without an explanation if no attempt has failed. */
    CallResult.Refused obstacle() {
        return isNowhere
                ? new CallResult.Refused(Refusal.NO_SUCH_GROUP,
                        "no known host serves group " + route.group() + (retired.isEmpty()
                                ? ""
                                : "; the client cannot reach these former members, and assumes that they were"
                                        + " permanently shut down: "
                                        + retired))
                : new CallResult.Refused(Refusal.UNAVAILABLE,
                        groupFailure.isEmpty() || groupFailure.equals(explanation)
                                ? explanation
                                : groupFailure + "; " + explanation);
    }
}
