// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import java.util.OptionalLong;

/** How far a step of a snapshot had come when you called {@link RaftNode#snapshotProgress}. Immutable. */
public interface SnapshotProgress {

    /** The work that a member does for a snapshot. */
    enum Step {
        /** The group waits for its turn among the host's groups, and for {@link StateMachine#snapshot}. */
        WAITING,
        /** The state machine is in {@link StateSnapshot#persist}. */
        PERSISTING,
        /** The state machine writes its state. The bytes count those of a stream; their total is unknown. */
        WRITING,
        /** The host computes the checksums of the state machine's files. */
        CHECKSUMMING,
        /** The host sends the snapshot to a peer. The bytes include those that are still on their way. */
        SENDING,
        /** The host receives the snapshot of a peer. */
        RECEIVING,
        /** The state machine replaces its state with the received one. */
        RESTORING
    }

    /** The work in progress. */
    Step step();

    /** The index of the snapshot's last entry; 0 while the group waits. */
    long index();

    /** The other member of a transfer; 0 in all other steps. */
    long peer();

    /** The bytes that are done, with those of an earlier transfer that this one continues; 0 if the host cannot count them. */
    long doneBytes();

    /** The value of {@link #doneBytes} at the end of the step; empty if it is unknown. */
    OptionalLong totalBytes();
}
