// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.trace;

import io.jangada.server.internal.methods.ApiMethod;
import io.jangada.server.internal.methods.MethodTable;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** Stores the latest timelines of each kind, and whether the console waits for the next write. Thread-safe through one lock. */
public final class TraceStore {
    /** The number of stored timelines of each kind. */
    public static final int KEPT_MAX = 100;
    /** The console waits for a write so long. */
    static final long AWAIT_NANOS = Duration.ofMinutes(1).toNanos();

    private final ArrayDeque<KeptTrace> asked = new ArrayDeque<>();
    private final ArrayDeque<KeptTrace> slow = new ArrayDeque<>();
    private long awaitedNanos;
    /** Written under the lock; every call reads it without the lock. */
    private volatile boolean isAwaited;

    /** Creates an empty store. */
    public TraceStore() {}

    /** Stores a timeline that a client or the console has asked for. */
    public synchronized void addAsked(KeptTrace kept) {
        add(asked, kept);
    }

    /** Stores the timeline of a slow request. */
    public synchronized void addSlow(KeptTrace kept) {
        add(slow, kept);
    }

    private static void add(ArrayDeque<KeptTrace> all, KeptTrace kept) {
        all.addFirst(kept);
        if (all.size() > KEPT_MAX) {
            all.removeLast();
        }
    }

    /** The timelines that were asked for, newest first. */
    public synchronized List<KeptTrace> recent() {
        return List.copyOf(asked);
    }

    /** The timelines of slow requests, newest first. */
    public synchronized List<KeptTrace> slow() {
        return List.copyOf(slow);
    }

    /** The timeline with the ID {@code id}. */
    public synchronized Optional<KeptTrace> find(String id) {
        return Stream.concat(asked.stream(), slow.stream())
                .filter(kept -> kept.id().equals(id)).findFirst();
    }

    /** Asks for the timeline of the next write that arrives within a minute from {@code nowNanos}. */
    public synchronized void traceNextWrite(long nowNanos) {
        awaitedNanos = nowNanos;
        isAwaited = true;
    }

    /** Whether a call of {@code method} is the write that the console waits for. Only one call is. */
    public boolean claimNextWrite(String method, LongSupplier nanos) {
        if (!isAwaited || !MethodTable.of(method).is(ApiMethod.Trait.TRACED)) {
            return false;
        }
        synchronized (this) {
            boolean isTaken = isAwaited && nanos.getAsLong() - awaitedNanos < AWAIT_NANOS;
            isAwaited = false;
            return isTaken;
        }
    }
}
