// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Remembers that a state writes after its saves have ended. The host sees that only by luck, so a retry would sooner or later pass with half
 * of its files. Such a state gets no further save until the group restarts. Thread-safe: atomic values. The methods block.
 */
final class LateWriters {
    /** The first save that was refused as blank. Its directory stays, to show whether the files come later. */
    private final AtomicReference<@Nullable SaveCall> suspect = new AtomicReference<>();
    private final AtomicReference<@Nullable BadSaveException> proof = new AtomicReference<>();

    /** Throws if the state is known to write late. */
    void check() throws IOException {
        BadSaveException known = proof.get();
        if (known != null) {
            throw known;
        }
        SaveCall blank = suspect.get();
        if (blank != null) {
            check(blank);
        }
    }

    /** Throws if {@code call} has written late. */
    void check(SaveCall call) throws IOException {
        try {
            call.checkComplete();
        } catch (BadSaveException late) {
            proof.set(late);
            dropSuspect();
            throw late;
        }
    }

    /** Returns whether this object takes over the directory of a {@code blank} save. */
    boolean maybeWatch(SaveCall blank) {
        return suspect.compareAndSet(null, blank);
    }

    void dropSuspect() {
        SaveCall blank = suspect.getAndSet(null);
        if (blank != null) {
            blank.delete();
        }
    }
}
