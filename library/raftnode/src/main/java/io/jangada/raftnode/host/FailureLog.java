// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.host;

import io.jangada.raftnode.Command;
import io.jangada.raftnode.MemoryStateMachine;
import io.jangada.raftnode.SessionStateMachine;
import io.jangada.raftnode.StateMachine;
import io.jangada.raftnode.group.Group;
import io.jangada.raftnode.loops.Loggers;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;

/**
 * Writes the line about a group that a failure has stopped. Immutable.
 *
 * @param batch the commands for which the state machine has thrown; empty after another failure
 */
record FailureLog(Group group, StateMachine<?> machine, List<Command> batch) {

    private static final Logger LOGGER = Loggers.named("RaftNode");

    /** A failed log stops all groups, and needs few lines. A failed entry always has its line: the operator needs its index. */
    void log(Throwable failure) {
        Level level = batch.isEmpty()
                ? group.level(Level.ERROR, "group stopped by " + failure.getClass().getName())
                : Level.ERROR;
        LOGGER.log(level, "group stopped group=" + group.id() + " member="
                + Long.toHexString(group.memberId()) + entries() + ", its data is intact", failure);
    }

    private String entries() {
        if (batch.isEmpty()) {
            return "";
        }
        boolean isFirstAtFault = batch.size() == 1 || machine instanceof MemoryStateMachine<?>
                || (machine instanceof SessionStateMachine<?> && !machine.isPersistent());
        return " index=" + batch.getFirst().index() + " term=" + batch.getFirst().term()
                + (isFirstAtFault ? "" : " lastIndex=" + batch.getLast().index());
    }
}
