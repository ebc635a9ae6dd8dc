// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.host;

import io.jangada.raftnode.state.GroupEvent;
import io.jangada.raftnode.state.Groups;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The groups that have started on a host. One that has stopped stays until it is started again, discarded or destroyed. No other part keeps
 * a list of the groups: each gets a {@link #view}. Thread-safe: a concurrent map, which only {@link LifeCycle} changes.
 */
final class GroupRegistry {
    private final Map<Long, RunningNode<?>> groups = new ConcurrentHashMap<>();

    void add(RunningNode<?> node) {
        groups.put(node.group().id(), node);
    }

    void remove(long group) {
        groups.remove(group);
    }

    @Nullable
    RunningNode<?> get(long group) {
        return groups.get(group);
    }

    /** Whether the group has started, and has not stopped since. */
    boolean runs(long group) {
        RunningNode<?> node = groups.get(group);
        return node != null && !node.group().isStopped();
    }

    Collection<RunningNode<?>> all() {
        return groups.values();
    }

    /** Gives all groups {@code event} at once, without a task for each. Node loop. */
    void handleInAll(GroupEvent event) {
        groups.values().forEach(node -> node.inbox().handle(event));
    }

    int count() {
        return groups.size();
    }

    /** Shows one part of each group, and follows all changes. */
    <P> Groups<P> view(Function<RunningNode<?>, P> part) {
        return new Groups<>() {
            @Override
            public @Nullable P get(long group) {
                RunningNode<?> node = groups.get(group);
                return node == null ? null : part.apply(node);
            }

            @Override
            public Stream<P> stream() {
                return groups.values().stream().map(part);
            }

            @Override
            public List<P> all() {
                List<P> parts = new ArrayList<>();
                for (RunningNode<?> node : groups.values()) {
                    parts.add(part.apply(node));
                }
                return parts;
            }

            @Override
            public boolean isEmpty() {
                return groups.isEmpty();
            }
        };
    }
}
