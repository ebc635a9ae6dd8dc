// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft.node;

import io.jangada.raft.ProposeOutcome;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import org.jspecify.annotations.Nullable;

/**
 * A command or a change of membership on its way to the core, with a callback for the result. The
 * loop calls its methods, or the proposing thread if the node refuses the proposal at once. They
 * must not block or throw.
 */
public abstract class Proposal {
    private final Bytes data;
    private final @Nullable ConfChange change;

    /** A command. */
    protected Proposal(Bytes data) {
        this.data = data;
        this.change = null;
    }

    /** A change of membership. */
    protected Proposal(ConfChange change) {
        this.data = change.context();
        this.change = change;
    }

    /**
     * Whether the caller still wants this proposal. The loop asks this just before the core takes
     * it, and repeatedly while it is the oldest one that waits for a leader. If not, the loop drops
     * it without calling {@link #proposed}.
     */
    protected boolean isWanted() {
        return true;
    }

    /** Receives the core's answer, once. */
    protected abstract void proposed(ProposeOutcome outcome);

    final Bytes data() {
        return data;
    }

    /** The change of membership; null if this is a command. */
    final @Nullable ConfChange change() {
        return change;
    }

    final int bytes() {
        return data.size();
    }
}
