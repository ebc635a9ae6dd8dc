// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.loops.GuardedFuture;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The application's open requests for a snapshot. A snapshot that has already begun may be too old for a request, so all new requests share
 * the next one. Thread-safe: one lock, which is not held while a future completes.
 */
final class SnapshotRequests {
    private @Nullable CompletableFuture<AppliedState> next;
    private @Nullable CompletableFuture<AppliedState> current;
    private boolean isStopped;

    /** Returns a future for the next snapshot. Each caller gets its own, and may cancel it. */
    synchronized CompletableFuture<AppliedState> add() {
        if (isStopped) {
            return CompletableFuture.failedFuture(stopped());
        }
        if (next == null) {
            next = new GuardedFuture<>();
        }
        return next.copy();
    }

    synchronized boolean waitForNext() {
        return next != null;
    }

    /** Records that the next snapshot begins. The one before must have ended. */
    synchronized void begin() {
        current = next;
        next = null;
    }

    /** Takes the future of the snapshot that has ended, for the caller to complete; empty if nobody has asked for it. */
    synchronized Optional<CompletableFuture<AppliedState>> end() {
        Optional<CompletableFuture<AppliedState>> ended = Optional.ofNullable(current);
        current = null;
        return ended;
    }

    /** Fails all open and later requests. */
    void stop() {
        synchronized (this) {
            isStopped = true;
        }
        end().ifPresent(begun -> begun.completeExceptionally(stopped()));
        begin();
        end().ifPresent(waiting -> waiting.completeExceptionally(stopped()));
    }

    private static IllegalStateException stopped() {
        return new IllegalStateException("no snapshot: the group has stopped");
    }
}
