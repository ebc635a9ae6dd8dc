// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client;

import io.jangada.client.internal.Operation;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.WaitResult;
import java.util.function.Consumer;

/**
 * Waits for a signal of one key. A host holds a wait for a limited time, so a long one takes several exchanges. Each goes on from the index at
 * which the last one has ended. Belongs to the client's loop.
 */
final class RemoteWait implements Pending {
    private final RemoteGroup group;
    private final Bytes key;
    private final long endNanos;
    private final Consumer<CallResult> caller;
    private Pending exchange;

    RemoteWait(RemoteGroup group, Operation.Wait wait, Consumer<CallResult> caller) {
        this.group = group;
        this.caller = caller;
        key = wait.body();
        endNanos = System.nanoTime() + wait.withinNanos();
        exchange = group.read(wait, this::ended);
    }

    @Override
    public void start() {
        exchange.start();
    }

    private void ended(CallResult result) {
        long leftNanos = endNanos - System.nanoTime();
        if (leftNanos > 0 && result instanceof CallResult.Applied(Bytes value, long index)
                && Operation.Wait.result(index, value) instanceof WaitResult.Unchanged) {
            exchange = group.read(new Operation.Wait(key, index, leftNanos), this::ended);
            exchange.start();
        } else {
            caller.accept(result);
        }
    }

    @Override
    public CallResult.Refused obstacle() {
        return exchange.obstacle();
    }

    @Override
    public void giveUp(CallResult.Refused refusal) {
        exchange.giveUp(refusal);
    }
}
