// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.loops;

import java.lang.System.Logger.Level;

/** Chooses the level of a log line that many groups may write at once. Thread-safe. */
@FunctionalInterface
public interface LogLevels {
    /**
     * Counts an event, and returns the level for its line: {@code level} or DEBUG.
     *
     * @param event a few words for a summary, the same in all groups
     */
    Level of(Level level, String event, long group);
}
