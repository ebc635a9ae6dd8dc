// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.protocol.internal.PeerMessage;

/** Counts the work of all hosts of a {@link Fleet} in one phase. */
final class Costs {
    private long messages;
    private long notes;
    private long rows;
    private long forces;

    void countMessage() {
        messages++;
    }

    void countNote() {
        notes++;
    }

    void countRows(Bytes note) {
        if (PeerMessage.decode(note).orElseThrow() instanceof PeerMessage.HostHeartbeat heartbeat) {
            rows += heartbeat.changes().rows().size();
        }
    }

    void countForces(long count) {
        forces += count;
    }

    /** The Raft messages, including those to a dead host. */
    long messages() {
        return messages;
    }

    /** All other messages between hosts. */
    long notes() {
        return notes;
    }

    /** The rows in the hosts' heartbeats. */
    long rows() {
        return rows;
    }

    /** The forces of the logs. */
    long forces() {
        return forces;
    }
}
