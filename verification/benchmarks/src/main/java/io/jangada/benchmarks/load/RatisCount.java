// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.load;

import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;

/** A state machine for Ratis that counts commands. */
public final class RatisCount extends BaseStateMachine {
    /** Written by the applying thread, read by any thread. */
    private volatile long commands;

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        long counted = commands + 1;
        commands = counted;
        LogEntryProto entry = transaction.getLogEntry();
        updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
        return CompletableFuture.completedFuture(Message.EMPTY);
    }

    public long commands() {
        return commands;
    }
}
