// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.log;

import io.jangada.raftnode.group.GroupLoop;
import io.jangada.raftnode.storage.GroupStorage;
import java.time.Duration;

/**
 * Notices that a group has not used its log for a while, so that it can free its memory. The group may sleep by then: this timer runs on the
 * host's loop, needs no ticks, and ends with the group's activity. The only group of a host keeps its memory. Belongs to the node loop.
 */
final class QuietTimer {
    private static final long QUIET_NANOS = Duration.ofSeconds(2).toNanos();

    private final GroupLoop loop;
    private final GroupStorage storage;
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
    QuietTimer(GroupLoop loop, GroupStorage storage, Runnable used, Runnable quiet) {
        this.loop = loop;
        this.storage = storage;
        this.used = used;
        this.quiet = quiet;
    }

    /** Sets the timer, unless it is set. */
    void set() {
        if (!isSet && storage.isMemoryShared()) {
            isSet = true;
            loop.schedule(this::expire, QUIET_NANOS);
        }
    }

    private void expire() {
        isSet = false;
        if (useCount == storage.useCount()) {
            quiet.run();
        } else {
            useCount = storage.useCount();
            set();
            used.run();
        }
    }
}
