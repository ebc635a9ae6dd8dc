// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.state;

import io.jangada.raft.BasicStatus;
import io.jangada.raft.RawNode;
import io.jangada.raft.Status;

/** Lets the parts of a group read the core. They change it only through a {@link GroupEffect}. Belongs to the node loop. */
public final class CoreView {
    private final RawNode core;

    CoreView(RawNode core) {
        this.core = core;
    }

    public long term() {
        return core.term();
    }

    public long leader() {
        return core.leader();
    }

    public BasicStatus basicStatus() {
        return core.basicStatus();
    }

    public Status status() {
        return core.status();
    }
}
