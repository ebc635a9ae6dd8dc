// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.log;

import io.jangada.raftnode.group.GroupParts;
import java.time.Duration;

/**
 * Notices that a group has not used its log for a while, so that it can free its memory. The group may sleep by then: this timer runs on the
 * host's loop, needs no ticks, and ends with the group's activity. The only group of a host keeps its memory. Belongs to the node loop.
 */
final class QuietTimer {
    private static final long QUIET_NANOS = Duration.ofSeconds(2).toNanos();

    private final GroupParts parts;
    private final Runnable used;
    private final Runnable quiet;
    private boolean isSet;
    private long useCount;

    /**
     * A timer that is not set.
     *
     * @param used runs after each period in which the group has used its log
     * @param quiet runs after the first period in which it has not; it must not wake the group
     */
    QuietTimer(GroupParts parts, Runnable used, Runnable quiet) {
        this.parts = parts;
        this.used = used;
        this.quiet = quiet;
    }

    /** Sets the timer, unless it is set. */
    void set() {
        if (!isSet && parts.host().logMemory().isShared()) {
            isSet = true;
            parts.host().nodeLoop().schedule(this::expire, QUIET_NANOS);
        }
    }

    private void expire() {
        isSet = false;
        if (parts.storage().isReleased()) {
            return;
        }
        if (useCount == parts.storage().useCount()) {
            quiet.run();
        } else {
            useCount = parts.storage().useCount();
            set();
            used.run();
        }
    }
}
