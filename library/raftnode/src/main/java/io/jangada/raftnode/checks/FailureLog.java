// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.checks;

import io.jangada.raftnode.Command;
import io.jangada.raftnode.MemoryStateMachine;
import io.jangada.raftnode.SessionStateMachine;
import io.jangada.raftnode.StagedStateMachine;
import io.jangada.raftnode.StateMachine;
import io.jangada.raftnode.apply.CommandBatch;
import io.jangada.raftnode.apply.EntryApplier;
import io.jangada.raftnode.state.Group;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Optional;

/** Describes a failure that has stopped a group. Thread-safe. */
public record FailureLog(Group group, StateMachine<?> machine, EntryApplier<?> applier) {
    private static final Logger LOGGER = System.getLogger(FailureLog.class.getName());

    /** A failed log stops all groups, and needs few lines. A failed entry always has its line: the operator needs its index. */
    public void log(Throwable failure) {
        Level level = applier.failed().isEmpty()
                ? group.level(Level.ERROR, "group stopped by " + failure.getClass().getName())
                : Level.ERROR;
        LOGGER.log(level,
                "group stopped" + group.logFields() + entries() + ", its data is intact",
                failure);
    }

    /** The fields that name the failed entry, each after a space. */
    public String entries() {
        return applier.failed().map(this::entries).orElse("");
    }

    private String entries(CommandBatch batch) {
        boolean hasSessions = machine instanceof SessionStateMachine<?>;
        if (batch.size() == 1 || machine instanceof MemoryStateMachine<?>
                || (hasSessions && !machine.isPersistent())) {
            return fields(batch.getFirst()); // See OneByOne.
        }
        Optional<Command> current = batch.current();
        if (current.isPresent() && (hasSessions || machine instanceof StagedStateMachine<?>)) {
            return fields(current.get());
        }
        // Only its author knows whether another state machine applies each command as it reads it.
        return fields(batch.getFirst()) + " lastIndex=" + batch.getLast().index()
                + current.map(read -> " lastRead=" + read.id()).orElse("");
    }

    private static String fields(Command command) {
        return " index=" + command.index() + " term=" + command.term();
    }
}
