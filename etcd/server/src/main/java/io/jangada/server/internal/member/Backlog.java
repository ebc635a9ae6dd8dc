// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.member;

import io.jangada.raftnode.ProposalResult;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The proposals of one kind that have no result yet. It is the backstop for proposals without a turn, and for a member that cannot apply its
 * log. The scheduler keeps clients' writes below its limits. Thread-safe.
 */
final class Backlog {
    private final long entriesMax;
    private final long bytesMax;
    private final AtomicLong count = new AtomicLong();
    private final AtomicLong bytes = new AtomicLong();
    /** Whether the last proposal has ended without a result. Any thread writes and reads it. */
    private volatile boolean isTimingOut;

    Backlog(long entriesMax, long bytesMax) {
        this.entriesMax = entriesMax;
        this.bytesMax = bytesMax;
    }

    /**
     * Whether the member must refuse the next proposal. In etcd, the number of unapplied entries decides alone. But a flood through a faster
     * member raises that number too. So here the entries must be this member's own, or make its proposals time out.
     */
    boolean isFull(long unappliedEntries) {
        return bytes.get() >= bytesMax
                || (unappliedEntries > entriesMax && (isTimingOut || count.get() > entriesMax));
    }

    void add(long commandBytes) {
        count.incrementAndGet();
        bytes.addAndGet(commandBytes);
    }

    void remove(long commandBytes, @Nullable ProposalResult<?> result) {
        count.decrementAndGet();
        bytes.addAndGet(-commandBytes);
        isTimingOut = result instanceof ProposalResult.Unknown<?>;
    }
}
