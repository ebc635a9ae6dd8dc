// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.sessions;

import io.jangada.raft.model.Entry;
import io.jangada.raftnode.ApplyContext;
import io.jangada.raftnode.Command;
import io.jangada.raftnode.StagedStateMachine;
import io.jangada.raftnode.StateMachine;
import java.io.IOException;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Finds a {@code SessionStateMachine} behind the state machines that a program has put around it. An existing wrapper would not forward a
 * new method. So the host calls a method that it does forward, and the sessions report to the search of the calling thread. Thread-safe.
 */
public final class SessionSearch {
    private static final ScopedValue<SessionSearch> CURRENT = ScopedValue.newInstance();

    private @Nullable SessionSetup found;
    /** Whether the state machine inside those sessions does not pass their context on. */
    private boolean dropsContext;

    /** A call of a state machine. */
    interface Call<E extends Exception> {
        void make() throws E;
    }

    private SessionSearch() {}

    /** The sessions that {@link StateMachine#isPersistent} of {@code machine} reaches. */
    public static Optional<SessionSetup> in(StateMachine<?> machine) {
        return during(new GuardedMachine<>(machine)::isPersistent).map(SessionSetup::hosted);
    }

    /** See {@link SessionSetup#standIn}. */
    public static UnaryOperator<Entry> standIn(StateMachine<?> machine) {
        SessionSetup sessions = in(machine).orElse(null);
        return skipped -> SessionSetup.standIn(sessions, skipped);
    }

    /** Makes {@code call}, and throws if it reaches sessions that {@link #in} has missed. */
    static void refuseHidden(Call<IOException> call) throws IOException {
        if (during(call).filter(sessions -> !sessions.isHosted()).isPresent()) {
            throw hidden();
        }
    }

    /** Tells the search of this thread, if there is one, that its call has reached {@code sessions}. */
    public static void reached(SessionSetup sessions) {
        if (CURRENT.isBound() && CURRENT.get().found == null) {
            CURRENT.get().found = sessions;
        }
    }

    /** Like {@link #reached}, for sessions that will now call {@code isPersistent} of their {@code wrapped} state machine. */
    public static void reached(SessionSetup sessions, StateMachine<?> wrapped) {
        if (CURRENT.isBound()) {
            reached(sessions);
            CURRENT.get().dropsContext = wrapped instanceof StagedStateMachine
                    ? inherits(wrapped, StagedStateMachine.class, "stage", Command.class,
                            ApplyContext.class)
                    : inherits(wrapped, StateMachine.class, "apply", Command.class,
                            ApplyContext.class);
        }
    }

    /**
     * Fails the search of this thread if {@code state} needs an {@link ApplyContext}, and would get none. A state needs one if it inherits the
     * method of {@code kind} that takes only a command. The group then refuses to start, and commits nothing.
     */
    public static void requireUnlessImplemented(Object state, Class<?> kind, String method,
            Class<?> command) {
        if (CURRENT.isBound() && (CURRENT.get().found == null || CURRENT.get().dropsContext)
                && inherits(state, kind, method, command)) {
            throw EntryContext.missing(state, method);
        }
    }

    private static boolean inherits(Object object, Class<?> kind, String method,
            Class<?>... parameters) {
        try {
            return object.getClass().getMethod(method, parameters).getDeclaringClass() == kind;
        } catch (NoSuchMethodException _) {
            return false; // A native image may omit the method's metadata. The first command then fails with the same advice.
        }
    }

    /** The error for sessions that the host has not found. It could not log their limits. */
    public static IllegalStateException hidden() {
        return new IllegalStateException(
                "the host cannot find the SessionStateMachine, because another state machine wraps it: the wrapper"
                        + " must delegate every isPersistent call to the SessionStateMachine, on the calling thread");
    }

    private static <E extends Exception> Optional<SessionSetup> during(Call<E> call) throws E {
        SessionSearch search = new SessionSearch();
        return ScopedValue.where(CURRENT, search).call(() -> {
            call.make();
            return Optional.ofNullable(search.found);
        });
    }
}
