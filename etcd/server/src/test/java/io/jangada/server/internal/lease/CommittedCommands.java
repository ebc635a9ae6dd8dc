// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.lease;

import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.Command;
import io.jangada.raftnode.StateMachine;
import io.jangada.raftnode.StateSnapshot;
import io.jangada.server.internal.apply.ApplyResult;
import io.jangada.server.internal.error.EtcdError;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** A state machine that remembers the committed commands, and has no leases. */
public final class CommittedCommands implements StateMachine<ApplyResult> {
    private final List<Command> commands = new ArrayList<>();

    List<Command> all() {
        return commands;
    }

    @Override
    public boolean isPersistent() {
        return false;
    }

    @Override
    public AppliedState recover() {
        return AppliedState.NONE;
    }

    @Override
    public void initialize(AppliedState first) {}

    @Override
    public List<ApplyResult> apply(List<Command> batch) {
        commands.addAll(batch);
        return Collections.nCopies(batch.size(),
                new ApplyResult.Rejected(EtcdError.LEASE_NOT_FOUND));
    }

    @Override
    public void applyConfChange(EntryId id, ConfChange change, ConfState result) {}

    @Override
    public StateSnapshot snapshot() {
        throw new UnsupportedOperationException();
    }

    @Override
    public void restore(AppliedState at, InputStream in) {
        throw new UnsupportedOperationException();
    }
}
