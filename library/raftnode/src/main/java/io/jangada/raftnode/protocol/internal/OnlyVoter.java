// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.protocol.internal;

import io.jangada.raft.model.ConfState;
import java.util.List;

/** Decides whether a member is its group's only voter. Such a member commits without messages, and nobody can repair it. */
public final class OnlyVoter {
    private OnlyVoter() {}

    /** Whether {@code member} alone votes in {@code members}. Learners do not count. */
    public static boolean is(long member, ConfState members) {
        return !members.isJoint() && members.voters().equals(List.of(member));
    }
}
