// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.check;

import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.Command;
import io.jangada.raftnode.StateMachine;
import io.jangada.raftnode.StateSnapshot;
import io.jangada.server.internal.apply.ApplyResult;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;

/**
 * Wraps the server's state machine, and reports everything that it applies.
 *
 * @param member the ID of the member that runs the state machine
 * @param machine the server's state machine
 * @param listener gets the reports
 * @param habits the side effects to add to the state machine's calls
 */
public record WatchedMachine(long member, StateMachine<ApplyResult> machine, Listener listener,
        Habits habits)
        implements
            StateMachine<ApplyResult> {

    /** Receives the states that a state machine starts from, and the entries that it applies. */
    public interface Listener {
        /** Called when the state machine of {@code member} starts with the state {@code at}. */
        void began(long member, AppliedState at);

        /** Called when {@code member} applies a command. */
        void applied(long member, Command command, ApplyResult result);

        /** Called when {@code member} applies a change of membership. */
        void changed(long member, EntryId id, ConfState result);
    }

    /**
     * Side effects, such as a delay or an interrupt, that run before and after each call of a state
     * machine on a shared thread.
     */
    public interface Habits {
        Habits NONE = new Habits() {};

        default void before() {}

        /** Runs after a call that applied {@code count} commands. */
        default void after(int count) {}
    }

    @Override
    public boolean isPersistent() {
        return machine.isPersistent();
    }

    @Override
    public AppliedState recover() throws IOException {
        AppliedState at = machine.recover();
        listener.began(member, at);
        return at;
    }

    @Override
    public void initialize(AppliedState first) throws IOException {
        machine.initialize(first);
        listener.began(member, first);
    }

    @Override
    public List<ApplyResult> apply(List<Command> batch) {
        habits.before();
        List<ApplyResult> results = machine.apply(batch);
        for (int i = 0; i < results.size(); i++) {
            listener.applied(member, batch.get(i), results.get(i));
        }
        habits.after(results.size());
        return results;
    }

    @Override
    public void applyConfChange(EntryId id, ConfChange change, ConfState result) {
        habits.before();
        machine.applyConfChange(id, change, result);
        listener.changed(member, id, result);
        habits.after(0);
    }

    @Override
    public StateSnapshot snapshot() {
        habits.before();
        StateSnapshot state = machine.snapshot();
        habits.after(0);
        return state;
    }

    @Override
    public void restore(AppliedState at, InputStream in) throws IOException {
        habits.before();
        machine.restore(at, in);
        listener.began(member, at);
        habits.after(0);
    }
}
