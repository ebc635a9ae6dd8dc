// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.leadership;

import io.jangada.raftnode.protocol.internal.PeerMessage.LeaderOffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The possible transfers of the groups that a host leads. Each change of a group updates only its own transfers, so nobody
 * has to search all groups. Belongs to the node loop.
 */
final class TransferPlan {
    private final boolean balances;
    private final Map<NextLeader, List<PlannedTransfer>> led = new HashMap<>();
    private final Map<Long, TransferTarget> targets = new TreeMap<>();

    TransferPlan(boolean balances) {
        this.balances = balances;
    }

    /** Takes note of a group that has started, changed or stopped. */
    void update(NextLeader nextLeader, long nowNanos) {
        List<PlannedTransfer> former = led.remove(nextLeader);
        if (former != null) {
            former.forEach(PlannedTransfer::cancel);
        }
        if (nextLeader.group().leads() && !nextLeader.group().status().isStopped()) {
            led.put(nextLeader, enqueueTransfers(nextLeader, nowNanos));
        }
    }

    private List<PlannedTransfer> enqueueTransfers(NextLeader nextLeader, long nowNanos) {
        List<PlannedTransfer> transfers = new ArrayList<>();
        for (long voter : nextLeader.group().status().confState().voters()) {
            nextLeader.reasonToGiveTo(voter, balances).ifPresent(reason -> {
                TransferTarget target = targets.computeIfAbsent(voter,
                        id -> new TransferTarget(id, nowNanos));
                transfers.add(PlannedTransfer.enqueue(nextLeader, target, reason, nowNanos));
            });
        }
        return List.copyOf(transfers);
    }

    int leaderCount() {
        return led.size();
    }

    @Nullable
    TransferTarget target(long peer) {
        return targets.get(peer);
    }

    Collection<TransferTarget> targets() {
        return targets.values();
    }

    /** Forgets the peers without transfers, unless they are still paused. */
    void prune(long nowNanos) {
        targets.values()
                .removeIf(target -> target.hasNoTransfers() && target.backoff().isOver(nowNanos));
    }

    /** The next transfers for one offer. This postpones a transfer if its group has a better one. */
    List<PlannedTransfer> next(TransferTarget target, PlannedTransfer.Reason reason,
            long nowNanos) {
        List<PlannedTransfer> due = target.queue(reason).stream().limit(LeaderOffer.GROUPS_MAX)
                .takeWhile(transfer -> transfer.isDue(nowNanos)).toList();
        List<PlannedTransfer> best = new ArrayList<>();
        for (PlannedTransfer transfer : due) {
            if (led.getOrDefault(transfer.nextLeader(), List.of()).stream()
                    .anyMatch(other -> other.precedes(transfer, nowNanos))) {
                transfer.postpone(nowNanos);
            } else {
                best.add(transfer);
            }
        }
        return best;
    }
}
