// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

/**
 * One step of a proposal or a read, as this member saw it: see {@link RaftNode#traceEntry}. Immutable.
 *
 * @param kind what happened
 * @param member the other member that the step concerns, or else this one
 * @param at the index up to which the log had got with this step; for {@link Kind#READ_ASKED} the number by which the leader knows the
 *     read
 * @param thread the name of the thread
 * @param nanos when, by the host's {@link Clock}
 */
public record TraceStep(Kind kind, long member, long at, String thread, long nanos) {

    /** What happened. */
    public enum Kind {
        /** This member has sent proposals to the leader. */
        FORWARDED,
        /** The entry is in the log, in memory. */
        APPENDED,
        /** The leader has sent the entry to another member. */
        SENT,
        /** The entry is in the file, and not durable yet. */
        WRITTEN,
        /** The entry is durable on this member. */
        FORCED,
        /** The leader has heard that the entry is durable on another member. */
        ACKNOWLEDGED,
        /** This member knows that the entry is committed. */
        COMMITTED,
        /** The state machine has received the batch with the entry. */
        APPLYING,
        /** The state machine has applied the batch. */
        APPLIED,
        /** This member has asked the leader which index the read needs. */
        READ_ASKED,
        /** The leader begins to make sure that it still leads. */
        READ_TAKEN,
        /** Another member has confirmed to the leader that it still leads. */
        READ_CONFIRMED,
        /** This member knows which index the read needs. */
        READ_INDEX_KNOWN
    }
}
