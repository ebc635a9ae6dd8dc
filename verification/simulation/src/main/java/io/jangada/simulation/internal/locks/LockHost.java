// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.locks;

import static java.util.Objects.requireNonNull;

import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.MemoryStateMachine;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.RaftObserver;
import io.jangada.raftnode.SessionLimits;
import io.jangada.raftnode.SessionStateMachine;
import io.jangada.raftnode.StateComparison;
import io.jangada.raftnode.StateMachine;
import io.jangada.raftnode.TypedGroup;
import io.jangada.simulation.internal.hosts.Machine;
import io.jangada.simulation.internal.hosts.SimGroup;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** The lock service on one machine of a {@link LockRun}. */
final class LockHost {
    /** Short, or the attempts of the live holder would pile up in a long outage. */
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(3);

    /**
     * What all hosts of a run have in common.
     *
     * @param idleGroup a second group, without which no group would sleep
     */
    record Service(SimGroup group, boolean hasDatabase, Optional<SimGroup> idleGroup) {}

    private record Started(RaftNode<?> node, LockTable table,
            TypedGroup<LockCommand, Long, String, String> group) {}

    final Machine machine;
    private final Service service;
    private final LockHistory history;
    private final AtomicReference<LockDatabase.Saved> storage = new AtomicReference<>(
            LockDatabase.Saved.EMPTY);
    private @Nullable Started started;

    LockHost(Machine machine, Service service, LockHistory history) {
        this.machine = machine;
        this.service = service;
        this.history = history;
    }

    void open() throws IOException {
        machine.open();
        LockTable table = new LockTable(history);
        StateMachine<Long> state = service.hasDatabase()
                ? new LockDatabase(table, storage)
                : new MemoryStateMachine<>(table);
        SimGroup group = service.group();
        var node = machine.start(group, group.config(GroupStart.NEW, group.founders),
                new SessionStateMachine<>(state, LockTable.SCHEMA, SessionLimits.DEFAULT));
        node.addObserver(new RaftObserver() {
            @Override
            public void membersDiffer(StateComparison comparison) {
                history.check(false, "members have equal states", comparison.toString());
            }

            @Override
            public void stopped(Optional<Throwable> failure) {
                history.check(false, "nothing unexpected", machine + " stops: " + failure);
            }
        });
        started = new Started(node, table,
                TypedGroup.of(node, LockTable.SCHEMA, query -> query, CALL_TIMEOUT));
        if (service.idleGroup().isPresent()) {
            SimGroup idle = service.idleGroup().get();
            machine.start(idle, idle.config(GroupStart.NEW, idle.founders));
        }
    }

    /** Empty while the machine is down. */
    Optional<TypedGroup<LockCommand, Long, String, String>> group() {
        return Optional.ofNullable(started).filter(_ -> machine.isUp()).map(Started::group);
    }

    RaftNode<?> node() {
        return requireNonNull(started).node();
    }

    LockTable table() {
        return requireNonNull(started).table();
    }
}
