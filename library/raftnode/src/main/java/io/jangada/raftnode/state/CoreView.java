// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.state;

import io.jangada.raft.BasicStatus;
import io.jangada.raft.Status;

/** Lets the parts of a group read the core. They change it only through a {@link GroupEffect}. Belongs to the node loop. */
public interface CoreView {
    BasicStatus basicStatus();

    /** On a leader, this copies the progress of all members. */
    Status status();

    long term();

    long leader();
}
