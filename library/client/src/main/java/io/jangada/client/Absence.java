// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client;

import io.jangada.client.internal.HostAddress;
import io.jangada.client.internal.Placement;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The evidence of one round of a {@link Search} that a group does not exist. An unreachable host may have the group, or may be gone for good.
 * It counts as retired once all these hosts have denied the group, unless it is a seed:
 *
 * <ul>
 * <li>each member of any group of a host that has answered;
 * <li>the last members of this group, as the client or any of those hosts knows them.
 * </ul>
 *
 * <p>Belongs to the client's loop.
 */
final class Absence {
    private final Route route;
    /** The hosts that do not serve the group, with their member IDs. */
    private final Map<Host, Long> deniers = new HashMap<>();
    private final Set<Long> needed = new HashSet<>();
    private boolean haveNeededDenied;

    Absence(Route route) {
        this.route = route;
    }

    /** Records that {@code host} does not serve the group. */
    void denied(Host host, Placement directions) {
        deniers.put(host, host.memberId());
        directions.hosts().stream().map(HostAddress::memberId)
                .filter(id -> !directions.retired().contains(id)).forEach(needed::add);
        // Hosts without any group cannot tell who is still in the cluster.
        haveNeededDenied = !needed.isEmpty() && new HashSet<>(deniers.values()).containsAll(needed);
    }

    /** Whether all hosts that are known to be in use have denied the group. */
    boolean isComplete() {
        return haveNeededDenied && deniers.values().containsAll(route.memberIds());
    }

    boolean isRetired(Host host) {
        return host.hasFailed() && !route.isSeed(host) && isComplete();
    }

    /** Whether the search needs no further answer of {@code host}. */
    boolean rulesOut(Host host) {
        return deniers.containsKey(host) || isRetired(host);
    }

    void clear() {
        deniers.clear();
        needed.clear();
        haveNeededDenied = false;
    }
}
