// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.kv;

import io.jangada.server.internal.error.EtcdError;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * The writes of this member that wait for space within the quota, in the order of their arrival. An admitted write keeps its bytes reserved
 * until it has a result. The scheduler counts the memory of the waiting requests, and so limits their number.
 *
 * <p>Thread-safe: one lock, which no callback holds.
 */
final class SpaceQueue {
    private final LongSupplier usedBytes;
    private final Runnable whenBlocked;
    private final SequencedSet<Claim> waiting = new LinkedHashSet<>();
    private long limitBytes;
    private long reservedBytes;
    private long lastNumber;

    /** A waiting write, by its number and size. */
    record Waiting(long number, long bytes) {}

    /** The space of one write. */
    final class Claim {
        private final long bytes;
        private long number;
        private Runnable admitted = () -> {};
        private Consumer<EtcdError> refused = _ -> {};
        private boolean isReserved;
        private boolean hasEnded;

        private Claim(long bytes) {
            this.bytes = bytes;
        }

        /** Reserves the space if it is free and no write waits. Returns whether it did. */
        boolean maybeReserve() {
            synchronized (SpaceQueue.this) {
                if (!hasEnded && waiting.isEmpty() && fits(this)) {
                    reserve(this);
                }
                return isReserved;
            }
        }

        /** Waits for the space. Any thread calls one of the two callbacks, unless the claim ends first. They must not block. */
        void await(Runnable whenAdmitted, Consumer<EtcdError> whenRefused) {
            synchronized (SpaceQueue.this) {
                if (hasEnded) {
                    return;
                }
                admitted = whenAdmitted;
                refused = whenRefused;
                number = ++lastNumber;
                waiting.add(this);
            }
            admitFitting();
        }

        /** Leaves the queue, or frees the reserved space. Idempotent. */
        void end() {
            synchronized (SpaceQueue.this) {
                if (hasEnded) {
                    return;
                }
                hasEnded = true;
                reservedBytes -= isReserved ? bytes : 0;
                waiting.remove(this);
                if (waiting.isEmpty()) {
                    return;
                }
            }
            admitFitting();
        }
    }

    /**
     * An empty queue.
     *
     * @param usedBytes the size of the store
     * @param whenBlocked runs on any thread if the first write does not fit, and no admitted write is left whose result could change that
     */
    SpaceQueue(long limitBytes, LongSupplier usedBytes, Runnable whenBlocked) {
        this.limitBytes = limitBytes;
        this.usedBytes = usedBytes;
        this.whenBlocked = whenBlocked;
    }

    /** A claim for {@code bytes}, which the caller must end. */
    Claim newClaim(long bytes) {
        return new Claim(bytes);
    }

    synchronized void limitTo(long bytes) {
        limitBytes = bytes;
    }

    /** The number of the last waiting write; 0 if none waits. Later writes get higher numbers. */
    synchronized long lastWaiting() {
        return waiting.isEmpty() ? 0 : waiting.getLast().number;
    }

    /** The first waiting write, if no admitted write is left. An admitted write may store nothing, so no history must go for its bytes. */
    synchronized Optional<Waiting> blocked() {
        return isBlocked()
                ? Optional.of(new Waiting(waiting.getFirst().number, waiting.getFirst().bytes))
                : Optional.empty();
    }

    private boolean isBlocked() {
        return !waiting.isEmpty() && reservedBytes == 0;
    }

    /** Admits the first writes as long as they fit. */
    void admitFitting() {
        admitUpTo(0);
    }

    /** Admits the writes up to {@code number} even if they do not fit, and then those that fit. */
    void admitUpTo(long number) {
        List<Claim> admitted = new ArrayList<>();
        boolean isBlocked;
        synchronized (this) {
            while (!waiting.isEmpty()
                    && (waiting.getFirst().number <= number || fits(waiting.getFirst()))) {
                admitted.add(waiting.removeFirst());
                reserve(admitted.getLast());
            }
            isBlocked = isBlocked();
        }
        admitted.forEach(claim -> claim.admitted.run());
        if (isBlocked) {
            whenBlocked.run();
        }
    }

    /** Refuses the writes up to the number {@code numberMax} that need {@code bytesMin} or more. Returns whether there was one. */
    boolean refuse(long numberMax, long bytesMin, EtcdError error) {
        List<Claim> refused;
        synchronized (this) {
            refused = waiting.stream()
                    .filter(claim -> claim.number <= numberMax && claim.bytes >= bytesMin).toList();
            refused.forEach(waiting::remove);
        }
        refused.forEach(claim -> claim.refused.accept(error));
        return !refused.isEmpty();
    }

    private boolean fits(Claim claim) {
        return usedBytes.getAsLong() + reservedBytes + claim.bytes < limitBytes;
    }

    private void reserve(Claim claim) {
        claim.isReserved = true;
        reservedBytes += claim.bytes;
    }
}
