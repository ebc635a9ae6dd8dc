// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.sessions;

import io.jangada.raft.model.Bytes;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The keys that a state has signalled on this member, and the callers that wait for them. Each member makes the same signals at the same
 * indexes, so a caller can take its index to another member. The signals are not stored, and only those of recent keys stay in memory. For an
 * index before them, this class reports a signal, which may be needless, and never hides one.
 *
 * <p>Thread-safe: it uses one lock, and calls nothing while it holds it.
 */
public final class KeySignals {
    /** About 2,500 short keys. */
    static final long RECENT_BYTES_MAX = 256 << 10;
    private static final long OVERHEAD_BYTES = 96;

    /** A caller that waits for a signal of {@code key} after {@code afterIndex}. Waiters are compared by identity. */
    public interface Waiter {
        Bytes key();

        long afterIndex();
    }

    /** Takes the waiters whose wait the entry at {@code index} ends. The state machine may still be applying that entry. */
    public interface Listener {
        void signalled(List<Waiter> waiters, long index);
    }

    /** The index of each key's last signal, the oldest first. */
    private final LinkedHashMap<Bytes, Long> recent = new LinkedHashMap<>();
    private final Map<Bytes, Set<Waiter>> waiting = new LinkedHashMap<>();
    private long recentBytes;
    /** Signals up to this index may be missing from {@link #recent}. */
    private long forgottenIndex;
    /** Written by the thread that starts the group, read by the thread that calls the state machine. */
    private volatile Listener listener = (_, _) -> {};

    /** Gives all later signals to {@code next}. */
    public void reportTo(Listener next) {
        listener = next;
    }

    void signal(Bytes key, long index) {
        report(record(key, index), index);
    }

    private synchronized List<Waiter> record(Bytes key, long index) {
        if (recent.putLast(key, index) == null) {
            recentBytes += OVERHEAD_BYTES + key.size();
        }
        while (recentBytes > RECENT_BYTES_MAX) {
            Map.Entry<Bytes, Long> oldest = recent.pollFirstEntry();
            recentBytes -= OVERHEAD_BYTES + oldest.getKey().size();
            forgottenIndex = oldest.getValue();
        }
        Set<Waiter> waiters = waiting.get(key);
        return waiters == null ? List.of() : takeBefore(waiters.stream(), index);
    }

    /** Records that the state is now the one at {@code index}, without the signals that led to it. */
    public void jumpTo(long index) {
        report(forgetAll(index), index);
    }

    private synchronized List<Waiter> forgetAll(long index) {
        recent.clear();
        recentBytes = 0;
        forgottenIndex = index;
        return takeBefore(waiting.values().stream().flatMap(Set::stream), index);
    }

    private List<Waiter> takeBefore(Stream<Waiter> waiters, long index) {
        List<Waiter> woken = waiters.filter(one -> one.afterIndex() < index).toList();
        woken.forEach(this::remove);
        return woken;
    }

    private void report(List<Waiter> woken, long index) {
        if (!woken.isEmpty()) {
            listener.signalled(woken, index);
        }
    }

    /** Lets {@code waiter} wait, or reports it at once if its key may have had a signal. */
    public void add(Waiter waiter) {
        long index = addUnlessSignalled(waiter);
        if (index > waiter.afterIndex()) {
            report(List.of(waiter), index);
        }
    }

    private synchronized long addUnlessSignalled(Waiter waiter) {
        long index = recent.getOrDefault(waiter.key(), forgottenIndex);
        if (index <= waiter.afterIndex()) {
            waiting.computeIfAbsent(waiter.key(), _ -> LinkedHashSet.newLinkedHashSet(1))
                    .add(waiter);
        }
        return index;
    }

    /** Returns whether {@code waiter} was still waiting, so that its key has had no signal. */
    public synchronized boolean remove(Waiter waiter) {
        Set<Waiter> waiters = waiting.get(waiter.key());
        if (waiters == null || !waiters.remove(waiter)) {
            return false;
        }
        if (waiters.isEmpty()) {
            waiting.remove(waiter.key());
        }
        return true;
    }
}
