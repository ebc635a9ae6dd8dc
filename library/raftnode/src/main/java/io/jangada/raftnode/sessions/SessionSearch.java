// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.sessions;

import io.jangada.raft.model.Entry;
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
    /** Whether those sessions give the state machine inside them its context. */
    private boolean givesContext;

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

    /** Tells the search of this thread, if there is one, that the sessions give their state machine an {@code ApplyContext}. */
    public static void givesContext() {
        if (CURRENT.isBound()) {
            CURRENT.get().givesContext = true;
        }
    }

    /** Fails the search of this thread, if there is one, unless {@code state} will get its context. The group then commits nothing. */
    public static void requireContext(Object state) {
        if (CURRENT.isBound() && !CURRENT.get().givesContext) {
            throw EntryContext.missing(state);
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
