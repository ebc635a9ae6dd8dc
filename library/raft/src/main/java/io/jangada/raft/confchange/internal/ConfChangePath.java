// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft.confchange.internal;

import io.jangada.raft.model.ConfChange;

/** The way in which a change comes into force (etcd raft: EnterJoint, LeaveJoint). */
public enum ConfChangePath {
    /** In one step that adds or removes at most one voter (Raft thesis 4.1). */
    SIMPLE,
    /** By a joint configuration that the leader leaves by itself. */
    ENTER_JOINT_AUTO_LEAVE,
    /** By a joint configuration that the group leaves by another change. */
    ENTER_JOINT,
    /** By leaving a joint configuration. */
    LEAVE_JOINT;

    /** The way that {@code change} demands; its context does not matter. */
    public static ConfChangePath of(ConfChange change) {
        return switch (change.transition()) {
            case AUTO -> ofAuto(change);
            case JOINT_IMPLICIT -> ENTER_JOINT_AUTO_LEAVE;
            case JOINT_EXPLICIT -> ENTER_JOINT;
        };
    }

    private static ConfChangePath ofAuto(ConfChange change) {
        return switch (change.changes().size()) {
            case 0 -> LEAVE_JOINT;
            case 1 -> SIMPLE;
            default -> ENTER_JOINT_AUTO_LEAVE;
        };
    }
}
