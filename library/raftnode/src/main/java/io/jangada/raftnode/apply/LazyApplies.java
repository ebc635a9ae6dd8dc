// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.apply;

import io.jangada.raft.StorageApply;
import io.jangada.raft.model.Entry;
import io.jangada.raftnode.state.GroupPart;
import io.jangada.raftnode.state.Laziness;
import java.util.List;

/** Decides whether committed entries wake the apply loop. On a {@linkplain Laziness lazy} member, a few wait for the next ones. Node loop. */
public final class LazyApplies implements GroupPart {
    /**
     * These limits keep the backlog small, so it hardly delays the next entry that a caller waits
     * for.
     */
    private static final int WAITING_COUNT_MAX = 16;
    private static final long WAITING_BYTES_MAX = 64 << 10;

    private final Laziness laziness;
    private final long member;
    private final EntryApplier<?> applier;
    private long waitingCount;
    private long waitingBytes;

    public LazyApplies(Laziness laziness, long member, EntryApplier<?> applier) {
        this.laziness = laziness;
        this.member = member;
        this.applier = applier;
    }

    /** Gives committed entries to the state machine, now or at the next {@link #flush}. */
    public void submit(StorageApply apply) {
        List<Entry> entries = apply.entries();
        waitingCount += entries.size();
        boolean mayWait = laziness.isLazy() && waitingCount <= WAITING_COUNT_MAX
                && laziness.lastAwaited(entries, member) == 0;
        if (mayWait) {
            waitingBytes += Entry.encodedBytes(entries);
        }
        applier.queue(apply);
        if (!mayWait || waitingBytes > WAITING_BYTES_MAX || applier.isAwaited()) {
            flush();
        }
    }

    /** Lets the state machine apply the entries that wait. */
    public void flush() {
        if (waitingCount > 0) {
            waitingCount = 0;
            waitingBytes = 0;
            applier.wake();
        }
    }

    @Override
    public void tick(long nowTick) {
        flush();
    }
}
