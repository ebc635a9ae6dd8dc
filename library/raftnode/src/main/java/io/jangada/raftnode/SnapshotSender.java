// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

/** The member that makes and sends snapshots for lagging members: always the leader, as in etcd. */
public enum SnapshotSender {
    /** The leader. */
    LEADER,
    /**
     * The leader, like {@link #LEADER}.
     *
     * @deprecated use {@link #LEADER}
     */
    @Deprecated
    ANY_MEMBER
}
