// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.trace.internal;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** Stores the latest timelines of each kind, and the console's wish for the next write. Thread-safe through one lock. */
public final class TraceStore {
    /** The number of stored timelines of each kind. */
    public static final int KEPT_MAX = 100;
    /** A wish ends after this time. */
    static final long WISH_NANOS = Duration.ofMinutes(1).toNanos();
    private static final Set<String> WRITES = Set.of("etcdserverpb.KV/Put",
            "etcdserverpb.KV/DeleteRange", "etcdserverpb.KV/Txn");

    private final ArrayDeque<KeptTrace> asked = new ArrayDeque<>();
    private final ArrayDeque<KeptTrace> slow = new ArrayDeque<>();
    private long wishedNanos;
    /** Written under the lock; every call reads it without the lock. */
    private volatile boolean isWished;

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
    public synchronized void wish(long nowNanos) {
        wishedNanos = nowNanos;
        isWished = true;
    }

    /** Whether a call of {@code method} is the write that was wished for. Only one call is. */
    public boolean takeWish(String method, LongSupplier nanos) {
        if (!isWished || !WRITES.contains(method)) {
            return false;
        }
        synchronized (this) {
            boolean isTaken = isWished && nanos.getAsLong() - wishedNanos < WISH_NANOS;
            isWished = false;
            return isTaken;
        }
    }
}
