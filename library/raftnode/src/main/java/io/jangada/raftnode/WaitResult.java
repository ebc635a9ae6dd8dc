// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

/** The end of a {@linkplain TypedGroup#await wait} for a key. */
public sealed interface WaitResult {

    /** The result covers the log up to this index. Pass it to the next wait, and no signal falls between the two. */
    long index();

    /**
     * The state has signalled the key, or the member cannot rule that out. A member remembers only recent signals, and none from before its
     * last start or restore. So read the state to see what has changed.
     *
     * @param index a read with {@link Consistency#atLeast} this index sees the change
     */
    record MaybeChanged(long index) implements WaitResult {}

    /**
     * The time has passed, and a quorum has confirmed that the state has not signalled the key.
     *
     * @param index the last entry that the member had applied by then
     */
    record Unchanged(long index) implements WaitResult {}
}
