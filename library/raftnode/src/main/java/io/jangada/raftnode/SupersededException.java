// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import java.util.List;

/**
 * The reason why a group stops on a member that a {@linkplain RaftHost#recover recovery} has left out, or on all members after two rival
 * recoveries. It stops so at each start. Its data stays: {@link RaftNode#export} and {@link RaftNode#planRecovery} still work.
 */
public final class SupersededException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** An exception for a member that has heard of the recovered {@code generation} of {@code group}. */
    public SupersededException(long group, int generation) {
        super("another member has recovered group " + group + " from quorum loss, as generation "
                + generation
                + " (a number that increases with each recovery). This member is not part of the recovered group,"
                + " and may have the last copy of some writes."
                + " To rejoin: (1) Export the group here. (2) Wait until the recovered group serves requests. (3)"
                + " Then destroy the group here, and start it with GroupStart.JOIN and an empty state. (4) Let the"
                + " leader add this member."
                + " If the recovered group is lost for good, call planRecovery here instead");
    }

    /** An exception for a member that has heard of recoveries that did not know of each other, and have begun the generations {@code rivals}. */
    public SupersededException(long group, List<Integer> rivals) {
        super("conflicting recoveries: group " + group
                + " was recovered from quorum loss independently on several"
                + " members, as generations " + rivals
                + " (each recovery gives the group a new generation number). Each recovered group may have"
                + " acknowledged writes, so all members stop and keep their data."
                + " Export the group on each member. Then choose which of the recovered groups to keep, call"
                + " planRecovery on one of its members, and recover the group there");
    }
}
