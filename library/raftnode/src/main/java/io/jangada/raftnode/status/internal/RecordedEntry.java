// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.status.internal;

import static java.util.Objects.requireNonNull;

import io.jangada.raftnode.ApplyContext;
import io.jangada.raftnode.Command;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A command or a timer that a {@code DirectoryState} has applied. When the test kit applies it again, this is its context, in which timers and
 * signals have no effect. Immutable.
 *
 * @param command has no data for a timer
 * @param timer the timer's key; null for a command
 * @param time the group's time; null if the state had no context
 */
public record RecordedEntry(Command command, @Nullable String timer,
        @Nullable Duration time) implements ApplyContext {

    @Override
    public long index() {
        return command.index();
    }

    @Override
    public long term() {
        return command.term();
    }

    @Override
    public Duration groupTime() {
        return requireNonNull(time);
    }

    @Override
    public void schedule(String key, Duration delay) {}

    @Override
    public void cancel(String key) {}

    @Override
    public void signal(String key) {}
}
