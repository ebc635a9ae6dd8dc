// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft.node;

import io.jangada.raft.DropReason;
import io.jangada.raft.Ready;
import io.jangada.raft.model.Message;

/** Performs the core's work. */
@FunctionalInterface
public interface ReadyHandler {
    /**
     * Performs {@code ready}. In synchronous mode, the next one comes only after
     * {@link Node#advance}. An exception {@linkplain Node#stopped stops the node}.
     *
     * <p>Called on the node's loop. It may wait for the disk, but the node handles no message or
     * tick meanwhile. If another thread does that work, only the loop may still touch a
     * {@link io.jangada.raft.storage.MemoryStorage}.
     */
    void handle(Ready ready);

    /**
     * Learns that the core has dropped {@code proposed}, which a peer had forwarded. The peer does
     * not know this yet. Called on the node's loop; must not block.
     */
    default void dropped(Message.Propose proposed, DropReason reason) {}
}
