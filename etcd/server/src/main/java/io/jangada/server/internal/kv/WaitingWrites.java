// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.kv;

import io.jangada.raftnode.internal.GroupInternals;
import io.jangada.server.internal.member.LocalMember;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The request timeout of the writes that have had to wait. A write may wait for as long as the member applies entries, frees space, or is in a
 * write stall. Without a leader or a quorum, each group of writes would keep its turns for a whole timeout, and the last write would wait
 * for them all.
 *
 * <p>One timer serves all writes, since a loop cannot cancel a timer. Thread-safe: a lock is held for moments.
 */
public final class WaitingWrites {
    private static final long CHECK_NANOS = Duration.ofMillis(250).toNanos();

    private final LocalMember member;
    private final Quota quota;
    private final ApplyPace pace;
    /** The time at which each write began to wait; the oldest first. */
    private final Map<WriteCall, Long> sinceNanos = new LinkedHashMap<>();
    private boolean isCheckScheduled;
    private long appliedIndex = -1;
    private long progressNanos;

    public WaitingWrites(LocalMember member, Quota quota) {
        this.member = member;
        this.quota = quota;
        this.pace = new ApplyPace(member);
    }

    Quota quota() {
        return quota;
    }

    ApplyPace pace() {
        return pace;
    }

    synchronized void add(WriteCall write) {
        sinceNanos.put(write, member.nanos());
        scheduleCheck();
    }

    synchronized void remove(WriteCall write) {
        sinceNanos.remove(write);
    }

    private void scheduleCheck() {
        if (!isCheckScheduled && !sinceNanos.isEmpty()) {
            isCheckScheduled = true;
            member.loop().schedule(() -> overdue().forEach(WriteCall::maybeExpire), CHECK_NANOS);
        }
    }

    private synchronized List<WriteCall> overdue() {
        isCheckScheduled = false;
        scheduleCheck();
        long now = member.nanos();
        long applied = member.status().applied();
        if (applied != appliedIndex || GroupInternals.of(member.node()).isThrottled()
                || quota.isMakingRoom()) {
            appliedIndex = applied;
            progressNanos = now;
        }
        long timeoutNanos = member.config().requestTimeout().toNanos();
        return sinceNanos.entrySet().stream()
                .takeWhile(write -> Math.min(now - write.getValue(),
                        now - progressNanos) >= timeoutNanos)
                .map(Map.Entry::getKey).toList();
    }
}
