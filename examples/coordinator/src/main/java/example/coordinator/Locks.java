// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.coordinator;

import example.coordinator.Command.Acquire;
import example.coordinator.Command.Proclaim;
import example.coordinator.Command.Release;
import example.coordinator.Command.Renew;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.ApplyContext;
import io.jangada.raftnode.MemoryState;
import io.jangada.raftnode.MemoryStateMachine;
import io.jangada.raftnode.SessionLimits;
import io.jangada.raftnode.SessionStateMachine;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The replicated state: the locks that are held. A lock's name is also the key of its timer and of its signal. Belongs to the apply loop. */
final class Locks implements MemoryState.WithContext<Optional<Lock>> {
    private final SortedMap<String, Lock> locks = new TreeMap<>();

    SessionStateMachine<Optional<Lock>> stateMachine() {
        return new SessionStateMachine<>(new MemoryStateMachine<>(this), Protocol.SCHEMA, SessionLimits.DEFAULT);
    }

    @Override
    public Optional<Lock> apply(Bytes command, ApplyContext context) {
        return switch (Protocol.SCHEMA.commands().decode(command)) {
            case Acquire(var name, _, _) when locks.containsKey(name) -> Optional.empty();
            case Acquire(var name, var holder, var ttl) ->
                Optional.of(keep(new Lock(name, holder, context.index(), ttl), context));
            case Renew(var name, var token) -> held(name, token).map(lock -> keep(lock, context));
            case Release(var name, var token) -> held(name, token).map(_ -> free(name, context));
            case Proclaim(var name, var token, var holder) ->
                held(name, token).map(lock -> keep(new Lock(name, holder, token, lock.ttl()), context));
        };
    }

    @Override
    public void onTimer(String name, ApplyContext context) {
        free(name, context);
    }

    private Optional<Lock> held(String name, long token) {
        return Optional.ofNullable(locks.get(name)).filter(lock -> lock.token() == token);
    }

    private Lock keep(Lock lock, ApplyContext context) {
        if (!lock.equals(locks.put(lock.name(), lock))) {
            signal(lock.name(), context);
        }
        context.schedule(lock.name(), lock.ttl());
        return lock;
    }

    private Lock free(String name, ApplyContext context) {
        context.cancel(name);
        signal(name, context);
        return locks.remove(name);
    }

    /** For the lock {@code a/b}, also wakes the watchers of the list {@code a/}. */
    private static void signal(String name, ApplyContext context) {
        context.signal(name);
        for (int slash = name.indexOf('/'); slash >= 0; slash = name.indexOf('/', slash + 1)) {
            context.signal(name.substring(0, slash + 1));
        }
    }

    /** The lock {@code name}, if it is held. If the name ends with a slash, all locks whose names begin with it. */
    List<Lock> find(String name) {
        if (name.endsWith("/")) {
            return locks.tailMap(name).values().stream().takeWhile(lock -> lock.name().startsWith(name)).toList();
        }
        return Stream.ofNullable(locks.get(name)).toList();
    }

    @Override
    public Bytes save() {
        return Protocol.LOCKS.encode(List.copyOf(locks.values()));
    }

    @Override
    public void load(Bytes saved) {
        locks.clear();
        Protocol.LOCKS.decode(saved).forEach(lock -> locks.put(lock.name(), lock));
    }
}
