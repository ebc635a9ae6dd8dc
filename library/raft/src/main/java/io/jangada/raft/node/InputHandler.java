// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft.node;

import io.jangada.raft.model.Message;

/** A {@link ReadyHandler} that also sees the core's input coming. The node calls these methods on its loop, and they must not block. */
public interface InputHandler extends ReadyHandler {

    /** Learns of a peer's {@code message}, just before the core gets it. */
    void received(Message message);

    /**
     * Learns that the core is about to get proposals or a request to transfer its leadership, from this member or a peer. All of them have
     * arrived before this call. A leader may now append entries that must precede them, by a direct call of its core.
     */
    void beforeProposals();
}
