// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import io.jangada.network.SnapshotOffer;
import io.jangada.raftnode.EventLoop;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of a group whose transfer has broken. It is kept for {@link #KEEP}, so that the next
 * transfer of the same content continues after the verified part. There is at most one: a transfer
 * of other content, or a newer broken one, replaces it. If the process ends, the file stays, and
 * the next start deletes it. Thread-safe.
 */
public final class PartialSnapshot {
    /**
     * Leaders usually try again within seconds. After a longer outage, the transfer starts from the
     * beginning.
     */
    static final Duration KEEP = Duration.ofMinutes(10);
    private static final Logger LOGGER = System.getLogger(PartialSnapshot.class.getName());

    private record Kept(SnapshotOffer offer, Receiver receiver) {}

    private final EventLoop nodeLoop;
    private final Executor fileWork;
    private final AtomicReference<@Nullable Kept> kept = new AtomicReference<>();

    /** Starts without a snapshot. {@code nodeLoop} measures the time, and {@code fileWork} deletes files. */
    PartialSnapshot(EventLoop nodeLoop, Executor fileWork) {
        this.nodeLoop = nodeLoop;
        this.fileWork = fileWork;
    }

    /**
     * Removes and returns the receiver of {@code offer}, ready to continue; null if there is none.
     * If the kept content is another one, deletes it. May block.
     */
    @Nullable
    Receiver take(SnapshotOffer offer) throws IOException {
        Kept taken = kept.getAndSet(null);
        if (taken == null) {
            return null;
        }
        if (!taken.offer().isSameContent(offer)) {
            delete(taken);
            return null;
        }
        boolean resumed = false;
        try {
            taken.receiver().resume();
            resumed = true;
            return taken.receiver();
        } finally {
            if (!resumed) {
                delete(taken);
            }
        }
    }

    /**
     * Keeps the received part of {@code offer}. Nobody may write to {@code receiver} any more. May
     * block.
     */
    void keep(SnapshotOffer offer, Receiver receiver) {
        Kept now = new Kept(offer, receiver);
        try {
            receiver.suspend();
        } catch (IOException e) {
            LOGGER.log(Level.WARNING,
                    "cannot keep a partially received snapshot, so the next transfer starts from"
                            + " the beginning: {0}",
                    e.toString());
            delete(now);
            return;
        }
        Kept before = kept.getAndSet(now);
        if (before != null) {
            delete(before);
        }
        nodeLoop.schedule(() -> {
            if (kept.compareAndSet(now, null)) {
                fileWork.execute(() -> delete(now));
            }
        }, KEEP.toNanos());
    }

    /** Deletes the kept part in the background. */
    void drop() {
        Kept old = kept.getAndSet(null);
        if (old != null) {
            fileWork.execute(() -> delete(old));
        }
    }

    private static void delete(Kept old) {
        try {
            old.receiver().abort();
        } catch (IOException e) {
            LOGGER.log(Level.WARNING,
                    "failed to delete a partially received snapshot, which still uses disk space",
                    e);
        }
    }
}
