// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft.model;

/**
 * The state that a member must have again after a crash (Raft thesis figure 3.1). Immutable.
 *
 * <p>A new commit index needs no fsync of its own. But it must be durable no later than the entries
 * or the snapshot that you save with it or after it. Otherwise a member could restart with two
 * membership changes that it does not know to be committed, and vote with an outdated membership.
 *
 * @param term the latest term that the member has seen
 * @param vote the ID of the member that got this member's vote in {@code term}; 0 for none
 * @param commit the highest index known to be committed
 */
public record HardState(long term, long vote, long commit) {

    /** The state of a new member. */
    public static final HardState EMPTY = new HardState(0, 0, 0);

    /** Whether all three are 0. */
    public boolean isEmpty() {
        return term == 0 && vote == 0 && commit == 0;
    }
}
