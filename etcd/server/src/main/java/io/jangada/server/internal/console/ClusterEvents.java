// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.console;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfState;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.RaftObserver;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Optional;

/**
 * Keeps the events of the last hour that this member has seen: elections, changes of members, and problems of its disk. Thread-safe through
 * a lock that is held only for a moment.
 */
final class ClusterEvents implements RaftObserver {
    static final int KEPT_MAX = 200;
    private static final long KEPT_MILLIS = Duration.ofHours(1).toMillis();

    private final InstantSource clock;
    private final ArrayDeque<JsonObject> events = new ArrayDeque<>();

    ClusterEvents(InstantSource clock) {
        this.clock = clock;
    }

    @Override
    public void leaderChanged(long leader, long term) {
        JsonObject event = new JsonObject();
        event.addProperty("leader", Ids.text(leader));
        event.addProperty("term", term);
        add(leader == 0 ? "leader-lost" : "leader", event);
    }

    @Override
    public void membershipChanged(ConfState confState, Optional<ConfChange> change) {
        JsonArray changes = new JsonArray();
        change.ifPresent(one -> one.changes().forEach(each -> {
            JsonObject step = new JsonObject();
            step.addProperty("type", each.type().name());
            step.addProperty("member", Ids.text(each.nodeId()));
            changes.add(step);
        }));
        JsonObject event = new JsonObject();
        event.add("changes", changes);
        event.addProperty("voters", confState.voters().size());
        event.addProperty("learners", confState.learners().size());
        add("members", event);
    }

    @Override
    public void restored(AppliedState at) {
        add("restored", new JsonObject());
    }

    @Override
    public void diskFull(boolean full) {
        add(full ? "disk-full" : "disk-has-room", new JsonObject());
    }

    @Override
    public void diskSlow(Duration took) {
        JsonObject event = new JsonObject();
        event.addProperty("millis", took.toMillis());
        add("disk-slow", event);
    }

    private void add(String kind, JsonObject event) {
        event.addProperty("kind", kind);
        event.addProperty("at", clock.millis());
        synchronized (events) {
            events.addFirst(event);
            if (events.size() > KEPT_MAX) {
                events.removeLast();
            }
        }
    }

    /** The events as JSON, newest first. */
    JsonArray json() {
        long since = clock.millis() - KEPT_MILLIS;
        JsonArray recent = new JsonArray();
        synchronized (events) {
            events.stream().filter(one -> one.get("at").getAsLong() >= since)
                    .forEach(recent::add);
        }
        return recent;
    }
}
