// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import io.jangada.raftnode.Clock;
import io.jangada.raftnode.status.internal.MemberProblem.SaveFailed;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Remembers why a member's last snapshot has failed. The node loop writes it, and any thread reads it. */
final class FailedAttempts {
    /** While a member waits, the leader retries several times in this span. After that, nobody needs the snapshot. */
    private static final long PEER_NANOS = Duration.ofMinutes(1).toNanos();

    private record ForPeer(String reason, long nanos) {}

    private final Clock clock;
    private volatile @Nullable String stateReason;
    private volatile @Nullable ForPeer forPeer;

    FailedAttempts(Clock clock) {
        this.clock = clock;
    }

    void stateFailed(Exception failure) {
        stateReason = reason(failure);
    }

    void stateSaved() {
        stateReason = null;
    }

    boolean hasStateFailed() {
        return stateReason != null;
    }

    /** The state is durable, but its copy for another member has failed. */
    void copyFailed(Exception failure) {
        forPeer = new ForPeer(reason(failure), clock.nanos());
    }

    void copyWritten() {
        forPeer = null;
    }

    Optional<SaveFailed> ofState() {
        return Optional.ofNullable(stateReason)
                .map(reason -> new SaveFailed(false, reason,
                        "the state machine's state could not be saved, so the log grows until a save succeeds, and a new or"
                                + " repaired member may wait for its snapshot: " + reason
                                + ". Repair the cause; RaftNode.takeSnapshot retries at once"));
    }

    Optional<SaveFailed> ofCopy() {
        return Optional.ofNullable(forPeer)
                .filter(last -> clock.nanos() - last.nanos() < PEER_NANOS)
                .map(last -> new SaveFailed(true, last.reason(),
                        "another member waits for a snapshot, which could not be written: "
                                + last.reason()
                                + ". Repair the cause, or transfer the leadership"));
    }

    private static String reason(Exception failure) {
        String text = failure.getMessage() == null ? failure.toString() : failure.getMessage();
        Throwable cause = failure.getCause();
        return cause == null || text.contains(String.valueOf(cause.getMessage()))
                ? text
                : text + ": " + cause;
    }
}
