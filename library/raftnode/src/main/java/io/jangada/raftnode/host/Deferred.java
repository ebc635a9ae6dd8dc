// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.host;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A part of a member that exists once its host is open. Thread-safe: a lock guards the waiting actions. */
public final class Deferred<T> {
    private final Runnable open;
    private final List<Consumer<T>> waiting = new ArrayList<>();
    /** Written once, by the thread that opens the host; read by any thread. */
    private volatile @Nullable T part;

    /** A part that {@code open} sets, if a caller needs it early. */
    public Deferred(Runnable open) {
        this.open = open;
    }

    public static <T> Deferred<T> of(T part) {
        Deferred<T> present = new Deferred<>(() -> {});
        present.set(part);
        return present;
    }

    /** Sets the part, and runs the waiting actions in their order. */
    synchronized void set(T value) {
        part = value;
        waiting.forEach(action -> action.accept(value));
        waiting.clear();
    }

    /** Runs {@code action} once the part exists, without opening the host. */
    public void whenSet(Consumer<T> action) {
        synchronized (this) {
            if (part == null) {
                waiting.add(action);
                return;
            }
        }
        action.accept(get());
    }

    /** The part, if it exists. */
    public Optional<T> peek() {
        return Optional.ofNullable(part);
    }

    /** The part. If it does not exist yet, this call opens the host, or waits for the thread that does. */
    public T get() {
        T present = part;
        if (present != null) {
            return present;
        }
        open.run();
        return peek().orElseThrow(() -> new IllegalStateException("the group has not started yet:"
                + " a state machine cannot call its RaftNode while it loads its first snapshot"));
    }
}
