// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import java.util.List;

/** One member's view of a group, for an operator. Immutable. Only Jangada implements this interface. */
public interface GroupDetails {
    /** The number of the group. */
    long group();

    /** See {@link HostedGroup#generation}. */
    int generation();

    /** The {@linkplain RaftHostBuilder#version version} of this member's program. */
    int version();

    /** This member's role, leader and position in the log. */
    RaftStatus status();

    /** The other members in the order of their IDs, as of the last tick; empty unless this member leads. */
    List<FollowerDetails> followers();

    /** What keeps this member from serving the group; empty if nothing does. */
    List<GroupProblem> problems();
}
