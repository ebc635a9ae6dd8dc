// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft;

/**
 * The result of a transfer of leadership that this member's application had requested, and that was
 * accepted. Immutable.
 *
 * @param target the member that should become the leader
 * @param result the result
 * @param leader the current leader's ID; 0 if this member knows no leader
 */
public record TransferEnd(long target, Result result, long leader) {
    /** The result of a transfer. */
    public enum Result {
        /** The target is the leader. */
        TRANSFERRED,
        /** Another member leads, or the same one in a later term. */
        OTHER_LEADER,
        /**
         * The target did not become the leader in time. If it was told to campaign, it still may.
         */
        TIMED_OUT,
        /** The leader was asked to transfer leadership to another member instead. */
        REPLACED,
        /** The target is no longer a voter. */
        TARGET_REMOVED,
        /** This member was stopped before it knew the result. */
        STOPPED
    }
}
