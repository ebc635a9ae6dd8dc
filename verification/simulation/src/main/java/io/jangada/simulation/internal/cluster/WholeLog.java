// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.cluster;

import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.Command;
import io.jangada.server.internal.apply.ApplyResult;
import io.jangada.simulation.internal.check.WatchedMachine;
import io.jangada.simulation.internal.kit.BrokenPromise;
import io.jangada.simulation.internal.kit.DurableLog;
import java.util.ArrayList;
import java.util.List;

/** Checks that a survivor applies every entry of its log after its state, committed or not. Clients may have seen any of them acknowledged. */
final class WholeLog implements WatchedMachine.Listener {
    private final DurableLog log;
    private final List<EntryId> applied = new ArrayList<>();
    private EntryId base = EntryId.ZERO;

    WholeLog(DurableLog log) {
        this.log = log;
    }

    @Override
    public void began(long member, AppliedState at) {
        base = at.last();
    }

    @Override
    public void applied(long member, Command command, ApplyResult result) {
        applied.add(command.id());
    }

    @Override
    public void changed(long member, EntryId id, ConfState result) {
        applied.add(id);
    }

    /** Runs the check, after {@code member} has applied its last entry. */
    void end(long member) {
        // If the log lacks the state's last entry, a snapshot from the leader has replaced the log.
        List<EntryId> expected = log.has(base.index(), base.term())
                ? log.applicable().stream().filter(id -> id.index() > base.index()).toList()
                : List.of();
        if (!applied.equals(expected)) {
            throw new BrokenPromise("a survivor keeps its whole log",
                    "member " + member + " has " + expected.size() + " entries after " + base
                            + ", but applies " + applied.size());
        }
    }
}
