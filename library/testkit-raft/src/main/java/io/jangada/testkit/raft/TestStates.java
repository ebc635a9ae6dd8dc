// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.testkit.raft;

import io.jangada.raftnode.StateMachine;
import io.jangada.raftnode.internal.TestHooks;
import io.jangada.raftnode.status.internal.DirectoryProbe;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongFunction;

/** Creates the states of one group with the test's factories, and closes them if the test wants that. For one thread. */
final class TestStates<R, S> {
    private final LongFunction<S> states;
    private final Function<S, StateMachine<R>> machines;
    /** By member, the state of its last start. */
    private final Map<Long, S> started = new HashMap<>();
    private boolean closes;

    TestStates(LongFunction<S> states, Function<S, StateMachine<R>> machines) {
        this.states = states;
        this.machines = machines;
    }

    S create(long member) {
        S state = states.apply(member);
        started.put(member, state);
        return state;
    }

    /** A state that no member runs; empty if the factory returns one that a member has had. */
    @SuppressWarnings("ReferenceEquality")
    Optional<S> createAnother(long member) {
        return Optional.ofNullable(states.apply(member))
                .filter(state -> started.values().stream().noneMatch(old -> old == state));
    }

    boolean hasSeveralMembers() {
        return started.size() > 1;
    }

    StateMachine<R> machine(S state) {
        return machines.apply(state);
    }

    Optional<DirectoryProbe> probe(S state) {
        return TestHooks.probeDirectory(machine(state));
    }

    void beginClosing() {
        closes = true;
    }

    boolean closes() {
        return closes;
    }

    /** Throws an {@link AssertionError} if the state's own method fails. */
    void close(S state) {
        if (state instanceof AutoCloseable closeable) {
            try {
                closeable.close();
            } catch (Exception own) {
                throw new AssertionError("a state has failed to close: " + own, own);
            }
        }
    }
}
