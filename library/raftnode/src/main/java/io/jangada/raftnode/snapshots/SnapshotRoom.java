// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import io.jangada.network.SnapshotOffer;
import io.jangada.raftnode.state.AppliedIndex;
import io.jangada.raftnode.status.internal.MemberProblem;
import io.jangada.wal.SnapshotStore;
import io.jangada.wal.disk.DiskFullException;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Admits a leader's snapshot only if the disk has room for it and for its restore, and remembers a refusal. Thread-safe. */
final class SnapshotRoom {
    private record Refusal(long index, String explanation) {}

    private final SnapshotStore store;
    private final AppliedIndex applied;
    private final boolean isPersistent;
    /** Null unless the state is a {@code DirectoryState}. */
    private final @Nullable SaveHealth saves;
    /** Written by the threads that receive, read by any thread. */
    private volatile @Nullable Refusal refusal;
    /** Written by the node loop, read by the threads that receive. */
    private volatile boolean hasOldState;

    SnapshotRoom(SnapshotStore store, AppliedIndex applied, boolean isPersistent,
            @Nullable SaveHealth saves) {
        this.store = store;
        this.applied = applied;
        this.isPersistent = isPersistent;
        this.saves = saves;
    }

    /**
     * Returns false if the check must be repeated: only its manifest tells how much of a save the load copies. Blocks.
     *
     * @throws DiskFullException if the room is missing
     */
    boolean check(SnapshotOffer offer, Receiver receiver) throws IOException {
        boolean isStream = receiver instanceof StreamReceiver;
        Manifest manifest = receiver instanceof FilesReceiver files
                ? files.manifest().orElse(null)
                : null;
        boolean isKnown = saves == null || isStream || manifest != null;
        long neededBytes = offer.totalBytes();
        if (isStream && isPersistent && (applied.index() > 0 || hasOldState || saves != null)) {
            neededBytes += offer.totalBytes(); // The restore unpacks it beside the present state.
        }
        if (saves != null && isKnown) {
            neededBytes += saves.bytesToLoad(manifest, offer.totalBytes());
        }
        long freeBytes = store.freeBytes();
        if (neededBytes - receiver.bytes() > freeBytes) {
            String why = "cannot accept a snapshot of " + offer.totalBytes() + " bytes: "
                    + SaveSpace.shortage(isKnown ? "install it" : "receive it", neededBytes,
                            freeBytes + receiver.bytes());
            refusal = new Refusal(offer.header().snapshot().index(), why);
            throw new DiskFullException(why);
        }
        if (isKnown) {
            refusal = null;
        }
        return isKnown;
    }

    /** Called before a repair gives up the state, which keeps its space until the restore. */
    void keepsOldState() {
        hasOldState = applied.index() > 0;
    }

    /** The last refusal, unless the member has caught up without that snapshot. */
    Optional<MemberProblem> problem() {
        return Optional.ofNullable(refusal).filter(last -> applied.index() < last.index())
                .map(last -> new MemberProblem.DiskLow(last.explanation()));
    }
}
