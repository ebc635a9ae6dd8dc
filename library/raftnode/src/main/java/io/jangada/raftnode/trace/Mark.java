// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.trace;

import io.jangada.raftnode.TraceStep;

/**
 * A step that concerns all entries up to an index, or all reads up to a position. Immutable.
 *
 * @param at the index or the position
 * @param number of a read's round; else 0
 */
record Mark(TraceStep.Kind kind, long member, long at, long number, String thread, long nanos) {

    TraceStep step() {
        return new TraceStep(kind, member, kind == TraceStep.Kind.READ_ASKED ? number : at, thread,
                nanos);
    }

    /** Whether {@code other} is the same kind of step for the same member. */
    boolean isAs(Mark other) {
        return kind == other.kind && member == other.member;
    }
}
