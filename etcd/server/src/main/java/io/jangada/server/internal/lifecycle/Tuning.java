// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.lifecycle;

import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.RaftHostBuilder;
import io.jangada.raftnode.StateMachine;
import io.jangada.server.internal.apply.Applier;
import io.jangada.server.internal.apply.ApplyResult;

/**
 * The settings of a member that no flag reaches. A server keeps them as they are. The simulator changes them, so that short runs reach the
 * limits and the next version. Thread-safe.
 */
public interface Tuning {
    /** A server's settings. */
    Tuning NONE = new Tuning() {};

    /** The newest version of the state that the member knows. */
    default int stateVersion() {
        return Applier.VERSION;
    }

    /** The memory for one entry that the member publishes, if its heap allows {@code bytes}. */
    default long publishedEntryBytes(long bytes) {
        return bytes;
    }

    /** Whether the member's group is the only one that its host shares with other hosts. */
    default boolean isOnlyGroup() {
        return true;
    }

    /** The settings with which the host opens. */
    default RaftHostBuilder host(RaftHostBuilder host) {
        return host;
    }

    /** The settings with which the group starts. */
    default GroupConfig.Builder group(GroupConfig.Builder group) {
        return group;
    }

    /** The state machine that the group calls. */
    default StateMachine<ApplyResult> machine(StateMachine<ApplyResult> machine) {
        return machine;
    }
}
