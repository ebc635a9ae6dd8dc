// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import java.time.Duration;

/**
 * Receives a host's measurements, for any metrics library. Each method names the loop that calls it
 * and must not block this loop. All groups of a host call it from the same loops. By default, every
 * method does nothing. The host's {@link Clock} measures the durations.
 *
 * <p>Java Flight Recorder records proposals, fsyncs, leader changes and snapshots as events named {@code jangada.*}, if a
 * recording enables them.
 */
public interface RaftMetrics {
    /** Ignores all measurements, at no cost. */
    RaftMetrics NONE = new RaftMetrics() {};

    /** The kind of a proposal's result. */
    enum ProposalEnd {
        /** The command was applied. */
        APPLIED,
        /** The command is certainly not in the log. */
        REFUSED,
        /** The command may have been applied or not. */
        UNKNOWN
    }

    /**
     * A proposal of this member has a result. Called by the apply loop if the command was applied,
     * otherwise by any thread.
     *
     * @param latency the time since {@link RaftNode#propose}
     */
    default void proposalEnded(long group, ProposalEnd end, Duration latency) {}

    /**
     * The WAL loop has forced the log, for all groups that waited.
     *
     * @param duration the time for writing and forcing
     */
    default void walForced(Duration duration) {}

    /**
     * The WAL loop has written to the log.
     *
     * @param bytes the number of bytes since the last call
     */
    default void walWritten(long bytes) {}

    /**
     * The leader has changed. Node loop.
     *
     * @param leader its ID; 0 if this member knows no leader
     */
    default void leaderChanged(long group, long leader, long term) {}

    /**
     * The state up to {@code index} is durable, and the member has removed old log entries. Node
     * loop.
     */
    default void snapshotTaken(long group, long index) {}

    /** The member could not write its state to a snapshot file. Node loop. */
    default void snapshotFailed(long group) {}

    /** A snapshot from the leader has replaced the state. Apply loop. */
    default void snapshotInstalled(long group, long index) {}

    /**
     * The member has dropped a Raft message of a peer, or has removed a part that must not count. Some of that is normal while members
     * start or recover. A network thread calls this method.
     *
     * @param reason a short name, such as {@code refused-run}. docs/internals/protocol.md lists them; later releases may add more
     */
    default void messageFiltered(long group, String reason) {}
}
