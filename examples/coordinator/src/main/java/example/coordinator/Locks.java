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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The replicated state: the locks that are held. A lock's name is also the key of its timer and of its signal. Belongs to the apply loop. */
final class Locks implements MemoryState<Optional<Lock>> {
    private final SortedMap<String, Lock> byName = new TreeMap<>();
    private final Map<Long, Lock> byToken = new HashMap<>();

    SessionStateMachine<Optional<Lock>> stateMachine() {
        return new SessionStateMachine<>(new MemoryStateMachine<>(this), Protocol.SCHEMA, SessionLimits.DEFAULT);
    }

    @Override
    public Optional<Lock> apply(Bytes command, ApplyContext context) {
        return switch (Protocol.SCHEMA.commands().decode(command)) {
            case Acquire(var name, _, _) when byName.containsKey(name) -> Optional.empty();
            case Acquire(var name, var holder, var ttl) ->
                Optional.of(grant(new Lock(name, holder, context.index(), ttl), context));
            case Renew(var token) -> held(token).map(lock -> renew(lock, context));
            case Release(var token) -> held(token).map(lock -> free(lock, context));
            case Proclaim(var token, var holder) ->
                held(token).map(lock -> grant(new Lock(lock.name(), holder, token, lock.ttl()), context));
        };
    }

    @Override
    public void onTimer(String name, ApplyContext context) {
        free(byName.get(name), context);
    }

    private Optional<Lock> held(long token) {
        return Optional.ofNullable(byToken.get(token));
    }

    private Lock grant(Lock lock, ApplyContext context) {
        put(lock);
        signal(lock.name(), context);
        return renew(lock, context);
    }

    private static Lock renew(Lock lock, ApplyContext context) {
        context.schedule(lock.name(), lock.ttl());
        return lock;
    }

    private Lock free(Lock lock, ApplyContext context) {
        context.cancel(lock.name());
        signal(lock.name(), context);
        byName.remove(lock.name());
        return byToken.remove(lock.token());
    }

    private void put(Lock lock) {
        byName.put(lock.name(), lock);
        byToken.put(lock.token(), lock);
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
            return byName.tailMap(name).values().stream().takeWhile(lock -> lock.name().startsWith(name)).toList();
        }
        return Stream.ofNullable(byName.get(name)).toList();
    }

    @Override
    public Bytes save() {
        return Protocol.LOCKS.encode(List.copyOf(byName.values()));
    }

    @Override
    public void load(Bytes saved) {
        byName.clear();
        byToken.clear();
        Protocol.LOCKS.decode(saved).forEach(this::put);
    }
}
