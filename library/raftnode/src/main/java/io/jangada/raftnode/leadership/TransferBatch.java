// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.leadership;

import io.jangada.raftnode.TransferResult;
import io.jangada.raftnode.protocol.internal.PeerMessage.LeaderAnswer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** One offer to a peer, and the transfers that follow from its answer. Belongs to the node loop. */
final class TransferBatch {
    /** The time for the peer to answer, and to store the entries that were committed before the offer. */
    private static final long PATIENCE_NANOS = Duration.ofSeconds(2).toNanos();

    private final long number;
    private final TransferTarget target;
    private final long deadlineNanos;
    private final List<Waiting> waiting = new ArrayList<>();
    private final List<Begun> begun = new ArrayList<>();
    private boolean isAnswered;

    private record Waiting(PlannedTransfer transfer, long commit) {}

    private record Begun(PlannedTransfer transfer, CompletableFuture<TransferResult> result) {
        boolean hasFailed() {
            return !(result.join() instanceof TransferResult.Transferred);
        }
    }

    TransferBatch(long number, TransferTarget target, List<PlannedTransfer> transfers,
            long nowNanos) {
        this.number = number;
        this.target = target;
        deadlineNanos = nowNanos + PATIENCE_NANOS;
        transfers.forEach(
                transfer -> waiting.add(new Waiting(transfer, transfer.nextLeader().commit())));
    }

    /** Begins the accepted transfers, if this is the answer to the offer. */
    void receive(long from, LeaderAnswer answer, long nowNanos) {
        if (isAnswered || from != target.id() || answer.number() != number) {
            return;
        }
        isAnswered = true;
        if (answer.accepted().isEmpty() && answer.declined().isEmpty()) {
            target.backoff().pause(nowNanos); // The peer is busy with other offers.
        }
        waiting.stream().map(Waiting::transfer)
                .filter(transfer -> answer.declined().contains(transfer.nextLeader().group().id()))
                .forEach(transfer -> transfer.failed(nowNanos));
        waiting.removeIf(
                one -> !answer.accepted().contains(one.transfer().nextLeader().group().id()));
        beginTransfers(nowNanos);
    }

    /** Continues the batch, and returns whether it has ended. */
    boolean advance(long nowNanos) {
        beginTransfers(nowNanos);
        if (!waiting.isEmpty() || !begun.stream().allMatch(one -> one.result().isDone())) {
            return false;
        }
        List<Begun> failed = begun.stream().filter(Begun::hasFailed).toList();
        failed.forEach(one -> one.transfer().failed(nowNanos));
        if (!failed.isEmpty() || (begun.isEmpty() && nowNanos - deadlineNanos >= 0)) {
            target.backoff().failed(nowNanos);
        } else if (!begun.isEmpty()) {
            target.backoff().succeeded();
        }
        return true;
    }

    private void beginTransfers(long nowNanos) {
        if (nowNanos - deadlineNanos >= 0) {
            waiting.forEach(one -> one.transfer().failed(nowNanos));
            waiting.clear();
        } else if (isAnswered) {
            waiting.removeIf(one -> one.transfer().isCancelled() || maybeBegin(one));
        }
    }

    /* A leader refuses proposals during a transfer. So the peer must catch up first. */
    private boolean maybeBegin(Waiting one) {
        NextLeader nextLeader = one.transfer().nextLeader();
        if (!nextLeader.canGiveTo(target.id(), one.commit())) {
            return false;
        }
        begun.add(new Begun(one.transfer(), nextLeader.giveTo(target.id())));
        return true;
    }
}
