// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client.service;

import io.jangada.client.internal.ClientMessage;
import io.jangada.client.internal.Failure;
import io.jangada.client.internal.Operation;
import io.jangada.client.internal.Outcome;
import io.jangada.client.internal.Placement;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfState;
import io.jangada.raftnode.RaftObserver;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** The groups of a service. Any thread may add and remove groups; the other methods belong to the service's loop. */
final class ServedGroups {
    private final ServiceSettings settings;
    private final KnownHosts known;
    private final Map<Long, ServedGroup<?>> groups = new ConcurrentHashMap<>();

    ServedGroups(ServiceSettings settings, KnownHosts known) {
        this.settings = settings;
        this.known = known;
    }

    void add(ServedGroup<?> group) {
        if (!group.sessions().runsOn(settings.clusterId(), settings.memberId())) {
            throw new IllegalArgumentException(
                    "this ClientService cannot serve a node of a different RaftHost: pass a node of member "
                            + Long.toHexString(settings.memberId()));
        }
        long id = group.sessions().group();
        groups.put(id, group);
        known.add(id, group.node().members());
        group.node().addObserver(new RaftObserver() {
            @Override
            public void membershipChanged(ConfState confState, Optional<ConfChange> change) {
                known.add(id, group.node().members());
            }

            @Override
            public void stopped(Optional<Throwable> failure) {
                known.add(id, group.node().members());
                if (failure.isEmpty()) { // Clients must hear of a failure.
                    groups.remove(id, group);
                }
            }
        });
    }

    void remove(long group) {
        groups.remove(group);
    }

    /** Runs the operation of {@code request}. The future never completes exceptionally. */
    CompletableFuture<Outcome> run(ClientMessage.Request request, Caller caller) {
        ServedGroup<?> group = groups.computeIfPresent(request.group(),
                (_, served) -> served.sessions().isReplaced() ? null : served);
        if (group != null && group.sessions().hasFailed()) {
            return CompletableFuture.completedFuture(new Outcome.Failed(Failure.GROUP_FAILED,
                    "group " + request.group()
                            + " has failed on this host; see the host's log for the reason"));
        }
        return group != null
                ? group.run(request.operation(), caller)
                : CompletableFuture.completedFuture(new Outcome.Failed(Failure.NOT_HERE,
                        "the host does not serve group " + request.group()));
    }

    /** The directions that go with the reply to {@code request}. */
    Placement placement(ClientMessage.Request request, Outcome outcome) {
        ServedGroup<?> group = groups.get(request.group());
        if (request.operation() instanceof Operation.Admin) {
            return Placement.NONE;
        }
        if (outcome instanceof Outcome.Failed failed && (failed.failure() == Failure.NOT_HERE
                || failed.failure() == Failure.GROUP_FAILED)) {
            return known.directions(request.group());
        }
        return group == null ? Placement.NONE : group.placement(request.stamp(), known);
    }
}
