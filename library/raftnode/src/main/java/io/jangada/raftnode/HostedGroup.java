// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import java.util.List;

/** A group that a host runs or stores, as {@link RaftHost#groups} found it. Immutable. */
public final class HostedGroup {
    private final long group;
    private final int generation;
    private final List<Member> members;
    private final boolean isRunning;

    HostedGroup(long group, int generation, List<Member> members, boolean isRunning) {
        this.group = group;
        this.generation = generation;
        this.members = List.copyOf(members);
        this.isRunning = isRunning;
    }

    /** The number of the group. */
    public long group() {
        return group;
    }

    /** Tells this group from {@linkplain RaftHost#destroy destroyed} ones of the same number; 0 for the first. */
    public int generation() {
        return generation;
    }

    /**
     * This member and the others that it knows, with their addresses, in the order of their IDs. The list may lack the latest changes. It
     * serves to find the peers; {@link RaftStatus#confState} has the membership. A member that is still joining may know only itself.
     */
    public List<Member> members() {
        return members;
    }

    /** Whether the group has started on this host, and has not stopped or failed since. */
    public boolean isRunning() {
        return isRunning;
    }

    /** A builder for the configuration that starts this group again, and never founds it. The host stores no options, so set yours again. */
    public GroupConfig.Builder config() {
        return GroupConfig.builder(group, GroupStart.JOIN, members);
    }

    @Override
    public String toString() {
        return "group=" + group + " generation=" + generation + " running=" + isRunning
                + " members=" + members;
    }
}
