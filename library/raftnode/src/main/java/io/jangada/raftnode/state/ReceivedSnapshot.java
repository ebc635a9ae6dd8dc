// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.state;

import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.StateMachine;
import java.io.IOException;

/** A snapshot from another member, complete and durable. It stays on the disk at least until it is released. Immutable. */
public interface ReceivedSnapshot {

    /** The position of its state. */
    AppliedState at();

    /** Replaces the state of {@code machine}. Blocks. */
    void restoreInto(StateMachine<?> machine) throws IOException;

    /** Records that the group no longer needs the snapshot. Does not block. */
    void release();
}
