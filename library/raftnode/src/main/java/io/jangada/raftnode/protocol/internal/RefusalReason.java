// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.protocol.internal;

import io.jangada.raftnode.wire.internal.MalformedFieldException;

/** Why a member has refused forwarded proposals. A receiver that does not know the reason's code ignores the whole message. */
public enum RefusalReason {
    /** Full disks keep the leader from committing commands. */
    DISK_FULL(0),
    /** A change of membership must wait until an earlier one has ended. */
    CHANGE_PENDING(1),
    /** A change of membership does not fit the current configuration. */
    CHANGE_IMPOSSIBLE(2),
    /** The leader is transferring leadership, and accepts no proposals meanwhile. */
    TRANSFER_IN_PROGRESS(3),
    /** The leader has too many uncommitted commands. */
    UNCOMMITTED_LIMIT(4),
    /** The sender does not lead, and knows no leader. */
    NO_LEADER(5);

    private final int code;

    RefusalReason(int code) {
        this.code = code;
    }

    int code() {
        return code;
    }

    static RefusalReason of(int code) {
        for (RefusalReason reason : values()) {
            if (reason.code == code) {
                return reason;
            }
        }
        throw new MalformedFieldException("an unknown refusal code " + code);
    }
}
