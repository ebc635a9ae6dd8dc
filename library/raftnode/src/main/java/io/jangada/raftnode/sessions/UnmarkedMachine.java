// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.sessions;

import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.Command;
import io.jangada.raftnode.SessionAnswer;
import io.jangada.raftnode.StateMachine;
import io.jangada.raftnode.StateSnapshot;
import io.jangada.raftnode.apply.CommandBatch;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the entries and snapshots of sessions that were added later away from a state machine that would take them for its own. Such a
 * member has joined with the program from before the sessions. Also refuses sessions that a wrapper hides. Immutable.
 *
 * @param hasSessions whether the host has found sessions in {@code machine}
 * @param <R> the result of a command
 */
public record UnmarkedMachine<R>(StateMachine<R> machine,
        boolean hasSessions) implements StateMachine<R> {
    /** Wraps {@code machine}, unless it knows {@link SessionSetup#MARK}. */
    public static <R> StateMachine<R> of(StateMachine<R> machine, @Nullable SessionSetup sessions) {
        return sessions != null && sessions.isAdded()
                ? machine
                : new UnmarkedMachine<>(machine, sessions != null);
    }

    @Override
    public List<R> apply(List<Command> batch) {
        if (batch instanceof CommandBatch sealed
                ? sealed.anyBeginsWith(SessionCommand.MAGIC)
                : batch.stream().map(Command::data).anyMatch(SessionSetup::isMarked)) {
            throw refusal();
        }
        List<R> results = machine.apply(batch);
        if (!hasSessions && !results.isEmpty() && results.getFirst() instanceof SessionAnswer) {
            throw SessionSearch.hidden(); // The wrapper calls them on another thread.
        }
        return results;
    }

    @Override
    public void restore(AppliedState at, InputStream in) throws IOException {
        InputStream bare = SessionSetup.unlessMarked(in).orElseThrow(UnmarkedMachine::refusal);
        SessionSearch.refuseHidden(() -> machine.restore(at, bare));
    }

    private static IllegalStateException refusal() {
        return new IllegalStateException(
                "the group has added sessions, which this member's program does not know: start one that calls SessionStateMachine.addedInVersion");
    }

    @Override
    public boolean isPersistent() {
        return machine.isPersistent();
    }

    @Override
    public boolean isComparable() {
        return machine.isComparable();
    }

    @Override
    public boolean hasFileSnapshots() {
        return machine.hasFileSnapshots();
    }

    @Override
    public AppliedState recover() throws IOException {
        List<AppliedState> recovered = new ArrayList<>(1);
        SessionSearch.refuseHidden(() -> recovered.add(machine.recover()));
        return recovered.getFirst();
    }

    @Override
    public void initialize(AppliedState first) throws IOException {
        SessionSearch.refuseHidden(() -> machine.initialize(first));
    }

    @Override
    public void applyConfChange(EntryId id, ConfChange change, ConfState result) {
        machine.applyConfChange(id, change, result);
    }

    @Override
    public StateSnapshot snapshot() {
        return machine.snapshot();
    }

    @Override
    public void restoreFiles(AppliedState at, Path directory) throws IOException {
        machine.restoreFiles(at, directory);
    }
}
