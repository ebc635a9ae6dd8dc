// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.locks;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.ApplyContext;
import io.jangada.raftnode.Codec;
import io.jangada.raftnode.MemoryState;
import io.jangada.raftnode.Schema;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The state of the lock service. Each lock has a timer, and signals its key when it is taken or freed. A result is a fencing token, or 0. */
final class LockTable implements MemoryState.WithContext<Long> {
    private static final Codec<Long> TOKENS = Codec.of(
            token -> Bytes.utf8(token.toString()).toByteArray(),
            bytes -> Long.valueOf(Bytes.wrap(bytes).toUtf8()));
    static final Schema<LockCommand, Long, String, String> SCHEMA = Schema.of(LockCommand.CODEC,
            TOKENS, Codec.utf8(), Codec.utf8());

    private record Lock(long token, LockCommand renewal) {}

    private final LockHistory history;
    private final Map<String, Lock> locks = new TreeMap<>();
    /** The number of commands and firings so far, which shows if a member has missed one. */
    private long eventCount;

    LockTable(LockHistory history) {
        this.history = history;
    }

    Set<String> keys() {
        return locks.keySet();
    }

    @Override
    public Long apply(Bytes encoded, ApplyContext context) {
        LockCommand command = LockCommand.CODEC.decode(encoded);
        history.applied(context, eventCount++, command);
        Lock held = locks.get(command.key());
        if (command.ttlMillis() == LockCommand.RELEASE) {
            context.cancel(command.key());
            free(command.key(), context);
            return 0L;
        }
        if (held != null && held.renewal().holder() != command.holder()) {
            return 0L;
        }
        long token = held == null ? context.index() : held.token();
        // A session would not apply a second copy of a renewal either.
        if (held == null || held.renewal().number() < command.number()) {
            locks.put(command.key(), new Lock(token, command));
            context.schedule(command.key(), Duration.ofMillis(command.ttlMillis()));
        }
        if (held == null) {
            signal(command.key(), context);
        }
        return token;
    }

    @Override
    public void onTimer(String key, ApplyContext context) {
        history.fired(context, eventCount++, key,
                Optional.ofNullable(locks.get(key)).map(Lock::renewal));
        free(key, context);
    }

    private void free(String key, ApplyContext context) {
        if (locks.remove(key) != null) {
            signal(key, context);
        }
    }

    private void signal(String key, ApplyContext context) {
        history.signalled(key, context.index());
        context.signal(key);
    }

    @Override
    public Bytes save() {
        return Bytes.utf8(locks.values().stream()
                .map(lock -> "\n" + lock.token() + "=" + lock.renewal().text())
                .collect(Collectors.joining("", Long.toString(eventCount), "")));
    }

    @Override
    public void load(Bytes saved) {
        locks.clear();
        eventCount = saved.toUtf8().lines().findFirst().map(Long::valueOf).orElse(0L);
        saved.toUtf8().lines().skip(1).map(line -> line.split("=", -1)).forEach(parts -> {
            LockCommand renewal = LockCommand.parse(parts[1]);
            locks.put(renewal.key(), new Lock(Long.parseLong(parts[0]), renewal));
        });
    }
}
