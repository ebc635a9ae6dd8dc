// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.sessions;

import static java.util.Objects.requireNonNull;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.ApplyContext;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** The {@link ApplyContext} of the entry that a {@code SessionStateMachine} is applying. One object serves all entries. Belongs to the apply loop. */
public final class EntryContext implements ApplyContext {
    private final TimerTable timers;
    private final KeySignals signals;
    private long index;
    private long term;
    /** The thread inside the application's call. Not volatile: a thread can find itself here only by its own write. */
    private @Nullable Thread applying;

    public EntryContext(TimerTable timers, KeySignals signals) {
        this.timers = timers;
        this.signals = signals;
    }

    /** The error for a {@code state} that needs a context, and gets none. */
    public static IllegalArgumentException missing(Object state) {
        return new IllegalArgumentException(state.getClass().getName()
                + " needs an ApplyContext: pass its state machine directly to a SessionStateMachine,"
                + " and put any state machine of your own around that one. A decorator of the state must implement WithContext too");
    }

    /** The error for a timer that {@code state} cannot take. */
    public static IllegalStateException unhandledTimer(Object state) {
        return new IllegalStateException("a timer of the group has fired, but "
                + state.getClass().getName()
                + " has no onTimer: run a version of your program whose state implements WithContext");
    }

    /** Makes this the context of the entry {@code id} for the calling thread, until {@link #close}. */
    public void open(EntryId id) {
        index = id.index();
        term = id.term();
        applying = Thread.currentThread();
    }

    public void close() {
        applying = null;
    }

    @Override
    public long index() {
        requireOpen();
        return index;
    }

    @Override
    public long term() {
        requireOpen();
        return term;
    }

    @Override
    public Duration groupTime() {
        requireOpen();
        timers.start();
        return timers.time();
    }

    /** The group's time in {@code context}, without starting the clock. */
    public static Duration peekTime(ApplyContext context) {
        return context instanceof EntryContext own ? own.timers.time() : context.groupTime();
    }

    @Override
    public void schedule(String key, Duration delay) {
        requireOpen();
        timers.schedule(requireNonNull(key, "key"), requireNonNull(delay, "delay"));
    }

    @Override
    public void cancel(String key) {
        requireOpen();
        timers.cancel(requireNonNull(key, "key"));
    }

    @Override
    public void signal(String key) {
        requireOpen();
        signals.signal(Bytes.utf8(key), index);
    }

    private void requireOpen() {
        if (!Thread.currentThread().equals(applying)) {
            throw new IllegalStateException(
                    "an ApplyContext works only during the call that has received it, and on that thread");
        }
    }
}
