// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.state;

/** A part of a group that has work in progress, such as proposals or reads. The node loop calls these methods. */
public interface GroupPart {
    /** Called once, when the group starts. */
    default void start() {}

    /** Called at each tick while the group is awake. */
    default void tick(long nowTick) {}

    /** Whether the part waits for no tick. The group {@linkplain Sleep sleeps} only if all parts are idle. */
    default boolean isIdle() {
        return true;
    }

    /** Called after a change of the leader; 0 stands for none. */
    default void leaderChanged(long leader) {}

    /** Ends the work in progress, because the group has stopped. */
    default void stop() {}
}
