// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.run;

/** How the source relates to its last chain. Only {@link #CURRENT} continues that chain. */
enum ChainState {
    /** Other clusters may have chains there. */
    NONE("DEST has no chain of this cluster"),
    /** The source may also be a copy of the disks. */
    RESTARTED("no member is known to have run since the last chain ended"),
    /** A new segment must not take the number of a lost one. */
    DAMAGED("the end of the last chain is damaged or missing"),
    /** A VM that returns to a snapshot of its memory keeps its run. */
    UNPROVEN("the source may have another history than the last chain"),
    /** A time names at most one revision of a chain. */
    CLOCK_BACK("the clock has stepped back"),
    /** No watch can bring the next revision. */
    GAP("there is a gap after the last chain"),
    /** The source shares a run with the chain, and a comparison has found the chain's content in it. */
    CURRENT("the source continues the last chain");

    /** After a smaller step back, the chain's time stands still until the clock has caught up. */
    static final long CLOCK_STEP_MILLIS_MAX = 2_000;

    final String meaning;

    ChainState(String meaning) {
        this.meaning = meaning;
    }
}
