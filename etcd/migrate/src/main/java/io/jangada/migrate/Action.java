// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.migrate;

/** What a command does in a {@link State}. */
enum Action {
    /** Ends with the advice. */
    REFUSE,
    /** Prints the advice, and looks again. */
    WAIT,
    /** Fills the target, and keeps it current. */
    FOLLOW,
    /** Makes an {@link Attempt}. */
    SWITCH,
    /** Closes the source and opens the target, as far as that is not done. */
    FINISH,
    /** Refuses, unless the operator accepts that the clusters differ. */
    FINISH_IF_FORCED,
    /** Gives a switch up. */
    OPEN_SOURCE,
    /** Leaves the source as it is. */
    OPEN_TARGET,
    /** Only reports. */
    NOTHING
}
