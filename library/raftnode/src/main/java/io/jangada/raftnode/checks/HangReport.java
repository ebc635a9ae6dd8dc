// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.checks;

import io.jangada.raftnode.SnapshotProgress;
import io.jangada.raftnode.group.Group;
import io.jangada.raftnode.group.GroupEvent;
import io.jangada.raftnode.group.GroupLoop;
import io.jangada.raftnode.loops.ApplyLoop;
import io.jangada.raftnode.loops.Loggers;
import io.jangada.raftnode.snapshots.Snapshots;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;

/** Logs a call of the state machine that does not return, and tells the group. Belongs to the node loop. */
public record HangReport(Group group, GroupLoop loop,
        Snapshots snapshots) implements ApplyLoop.HangListener {

    private static final Logger LOGGER = Loggers.named("RaftNode");

    /** A restore and a wait for room may take any time, and the member reports both in other ways. */
    @Override
    public void hangs(Thread thread) {
        if (loop.isStopped() || group.status().lacksRoom()
                || snapshots.progress().stream()
                        .anyMatch(one -> one.step() == SnapshotProgress.Step.RESTORING)) {
            return;
        }
        if (!group.status().hangs()) {
            Throwable where = new Throwable("the stack of the thread " + thread.getName());
            where.setStackTrace(thread.getStackTrace());
            LOGGER.log(group.level(Level.WARNING, "the state machine hangs"),
                    "the state machine hangs: a call has not returned for 10 s" + fields(), where);
        }
        loop.submit(new GroupEvent.HangChanged(true));
    }

    @Override
    public void resumed() {
        if (group.status().hangs()) {
            LOGGER.log(group.level(Level.INFO, "the state machine goes on"),
                    "the state machine goes on" + fields());
        }
        loop.submit(new GroupEvent.HangChanged(false));
    }

    private String fields() {
        return " group=" + group.id() + " member=" + Long.toHexString(group.memberId());
    }
}
