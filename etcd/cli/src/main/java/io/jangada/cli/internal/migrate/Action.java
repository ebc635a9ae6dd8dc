// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.migrate;

/** What a command does in a {@link State}. */
enum Action {
    REFUSE("refuses"), WAIT("waits"), FOLLOW("follows"), SWITCH("switches"),
    /** Closes the source and opens the target, as far as that is not done. */
    FINISH("finishes"), FINISH_IF_FORCED("needs `--force`"), OPEN_SOURCE(
            "opens the source"), OPEN_TARGET("opens the target"), NOTHING("is done");

    /** For the manual. */
    final String words;

    Action(String words) {
        this.words = words;
    }
}
