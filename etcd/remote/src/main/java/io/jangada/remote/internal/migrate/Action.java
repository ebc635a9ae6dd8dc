// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.remote.internal.migrate;

/** What a command does in a {@link State}. */
enum Action {
    /** Ends with the advice. */
    REFUSE("refuses"),
    /** Prints the advice, and looks again. */
    WAIT("waits"),
    /** Fills the target, and keeps it current. */
    FOLLOW("follows"),
    /** Makes an {@link Attempt}. */
    SWITCH("switches"),
    /** Closes the source and opens the target, as far as that is not done. */
    FINISH("finishes the switch"),
    /** Refuses, unless the operator accepts that the clusters differ. */
    FINISH_IF_FORCED("needs `--force`"),
    /** Gives a switch up. */
    OPEN_SOURCE("unblocks the source"),
    /** Leaves the source as it is. */
    OPEN_TARGET("unblocks the target"),
    /** Only reports. */
    NOTHING("does nothing");

    /** For the manual. */
    final String words;

    Action(String words) {
        this.words = words;
    }
}
