// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.check;

import io.jangada.raftnode.RaftNode;
import io.jangada.simulation.internal.kit.MemberLoops;

/** A member's process, as the checks see it. Each restart gives a new object. */
public interface RunningMember {
    long id();

    RaftNode<?> node();

    MemberLoops loops();
}
