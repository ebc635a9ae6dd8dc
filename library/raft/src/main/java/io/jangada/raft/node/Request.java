// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft.node;

import io.jangada.raft.DropReason;
import io.jangada.raft.RawNode;
import java.util.function.Consumer;

/**
 * A call of the core that waits for the loop. Immutable.
 *
 * @param question calls the core and passes the answer on; on the loop
 * @param refusal tells the caller why the core will not be called
 * @param mustRun whether a full queue must still take this request
 */
record Request(Consumer<RawNode> question, Consumer<DropReason> refusal, boolean mustRun) {
    /** A request that a full queue may refuse. */
    static Request refusable(Consumer<RawNode> question, Consumer<DropReason> refusal) {
        return new Request(question, refusal, false);
    }

    /** A request that only a stopped node refuses. */
    static Request certain(Consumer<RawNode> question, Consumer<DropReason> refusal) {
        return new Request(question, refusal, true);
    }
}
