// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft.model;

/**
 * The way in which a change comes into force. The ordinal is raftpb's number (etcd raftpb:
 * ConfChangeTransition).
 */
public enum ConfChangeTransition {
    /**
     * A single step comes into force directly; several steps use a joint configuration that the
     * leader leaves by itself.
     */
    AUTO,
    /** The change uses a joint configuration that the leader leaves by itself. */
    JOINT_IMPLICIT,
    /** The change uses a joint configuration that the application leaves by an empty change. */
    JOINT_EXPLICIT
}
