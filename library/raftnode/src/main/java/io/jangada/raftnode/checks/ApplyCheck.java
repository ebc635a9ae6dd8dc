// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.checks;

import io.jangada.raftnode.SnapshotProgress;
import io.jangada.raftnode.group.ApplyHealth;
import io.jangada.raftnode.group.Group;
import io.jangada.raftnode.group.GroupEvent;
import io.jangada.raftnode.group.GroupLoop;
import io.jangada.raftnode.group.GroupStatus;
import io.jangada.raftnode.loops.ApplyWaits;
import io.jangada.raftnode.loops.Loggers;
import io.jangada.raftnode.snapshots.Snapshots;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;

/** Gives a group's {@link ApplyHealth} what the host has measured, and logs when a hang begins or ends. Belongs to the node loop. */
public record ApplyCheck(Group group, GroupLoop loop, Snapshots snapshots) {

    private static final Logger LOGGER = Loggers.named("RaftNode");

    /** Updates the group's status. A sleeping group sleeps on. */
    public void run(ApplyWaits.Wait wait, boolean sharesThreads) {
        GroupStatus before = group.status();
        if (loop.isStopped() || (wait.checks() == 0 && before.apply().works())) {
            return;
        }
        Thread caller = wait.caller();
        loop.handle(
                new GroupEvent.ApplyChecked(wait, caller != null && isRestoring(), sharesThreads));
        boolean hangs = group.status().hangs();
        if (hangs && !before.hangs() && caller != null) {
            Throwable where = new Throwable("the stack of the thread " + caller.getName());
            where.setStackTrace(caller.getStackTrace());
            LOGGER.log(group.level(Level.WARNING, "the state machine hangs"),
                    "the state machine hangs: a call has not returned for 10 s" + fields(), where);
        } else if (!hangs && before.hangs()) {
            LOGGER.log(group.level(Level.INFO, "the state machine goes on"),
                    "the state machine goes on" + fields());
        }
    }

    private boolean isRestoring() {
        return snapshots.progress().stream()
                .anyMatch(one -> one.step() == SnapshotProgress.Step.RESTORING);
    }

    private String fields() {
        return " group=" + group.id() + " member=" + Long.toHexString(group.memberId());
    }
}
