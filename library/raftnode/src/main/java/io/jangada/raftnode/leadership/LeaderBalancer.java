// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.leadership;

import io.jangada.raftnode.Clock;
import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.peers.Peers;
import io.jangada.raftnode.protocol.internal.PeerMessage;
import io.jangada.raftnode.protocol.internal.PeerMessage.LeaderAnswer;
import io.jangada.raftnode.protocol.internal.PeerMessage.LeaderOffer;
import io.jangada.raftnode.state.Groups;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Moves a host's leaders to better places, by transfers only (Raft thesis 3.10). The host offers some groups to a peer, the peer's
 * {@link IncomingOffers} accepts those that it can lead, and the host transfers them. It has one such {@link TransferBatch} at a time. A
 * peer that is closing does not answer, and so gets no leaders.
 *
 * <p>A host runs at most 32 outgoing and 64 incoming transfers. A peer has 2 s to reach the commit index, while the group still accepts
 * proposals. If the peer declines or the transfer fails, the group {@linkplain TransferBackoff backs off} from that peer. After a failure,
 * the host's other groups do so too.
 *
 * <p>The transfers come to an end, whatever each member believes about the others' priorities. The peer compares the priority that it gives
 * itself with the one that the leader gives itself. So each transfer either raises the priority of the group's leader, or keeps it and goes
 * to a host with at least two leaders fewer. The second kind lowers the sum of the squares of the hosts' counts.
 *
 * <p>Once a round, an empty offer asks each {@link TransferTarget} for its count. A host without targets has no timer and sends nothing.
 *
 * <p>Belongs to the node loop.
 */
public final class LeaderBalancer {
    private static final long ROUND_NANOS = Duration.ofSeconds(1).toNanos();
    /** The time between two steps while leaders move. */
    private static final long STEP_NANOS = Duration.ofMillis(100).toNanos();

    private final Peers peers;
    private final EventLoop nodeLoop;
    private final Clock clock;
    private final TransferPlan plan;
    private final IncomingOffers offers;
    private final LeaderSurplus balance = new LeaderSurplus();
    private @Nullable TransferBatch batch;
    private long offerNumber;
    private long nextRoundNanos;
    private boolean isScheduled;
    private boolean isClosed;

    /** @param balances whether this host also gives leaders to peers of the same priority */
    public LeaderBalancer(Peers peers, Groups<NextLeader> groups, EventLoop nodeLoop, Clock clock,
            boolean balances) {
        this.peers = peers;
        this.nodeLoop = nodeLoop;
        this.clock = clock;
        plan = new TransferPlan(balances);
        offers = new IncomingOffers(plan, groups);
        nextRoundNanos = clock.nanos();
    }

    /** Makes and accepts no more offers, because the host closes. */
    public void close() {
        isClosed = true;
    }

    public void receive(long from, LeaderOffer offer, Consumer<PeerMessage> reply) {
        if (!isClosed) {
            reply.accept(offers.answer(from, offer, clock.nanos()));
        }
    }

    public void receive(long from, LeaderAnswer answer) {
        TransferTarget target = plan.target(from);
        if (target != null) {
            target.answered(answer.leaderCount(), clock.nanos());
        }
        if (batch != null && !isClosed) {
            batch.receive(from, answer, clock.nanos());
        }
    }

    /** Plans anew for a group whose leader, members or priorities have changed, or that has stopped. */
    public void changed(NextLeader nextLeader) {
        plan.update(nextLeader, clock.nanos());
        if (nextLeader.group().leads()) {
            offers.arrived(nextLeader.group().id());
            maybeSchedule(STEP_NANOS);
        }
    }

    private void maybeSchedule(long delayNanos) {
        if (!isScheduled && (batch != null || !plan.targets().isEmpty())) {
            isScheduled = true;
            nodeLoop.schedule(this::step, delayNanos);
        }
    }

    private void step() {
        if (isClosed) {
            return;
        }
        long nowNanos = clock.nanos();
        if (nowNanos - nextRoundNanos >= 0) {
            nextRoundNanos = nowNanos + ROUND_NANOS;
            askForCounts();
        }
        if (batch == null || batch.advance(nowNanos)) {
            plan.prune(nowNanos);
            batch = nextBatch(nowNanos);
        }
        isScheduled = false;
        maybeSchedule(batch == null ? ROUND_NANOS : STEP_NANOS);
    }

    private void askForCounts() {
        var empty = new LeaderOffer(++offerNumber, plan.leaderCount(), 0, true, Map.of());
        plan.targets().forEach(target -> peers.send(target.id(), empty));
    }

    private @Nullable TransferBatch nextBatch(long nowNanos) {
        for (TransferTarget target : due(PlannedTransfer.Reason.PRIORITY, nowNanos)) {
            TransferBatch offered = offer(target, PlannedTransfer.Reason.PRIORITY,
                    LeaderOffer.GROUPS_MAX, nowNanos);
            if (offered != null) {
                return offered;
            }
        }
        List<TransferTarget> due = due(PlannedTransfer.Reason.BALANCE, nowNanos);
        int own = plan.leaderCount();
        int surplus = balance.surplus(own, due.isEmpty() ? own : due.getFirst().leaderCount(),
                plan.targets().stream().filter(target -> target.answers(nowNanos))
                        .map(TransferTarget::leaderCount).toList());
        return surplus == 0
                ? null
                : offer(due.getFirst(), PlannedTransfer.Reason.BALANCE, surplus, nowNanos);
    }

    /** The peers that may get an offer now, with the fewest leaders first. */
    private List<TransferTarget> due(PlannedTransfer.Reason reason, long nowNanos) {
        return plan.targets().stream()
                .filter(target -> target.isDue(reason, nowNanos)
                        && peers.isConnected(target.id()))
                .sorted(Comparator.comparingInt(TransferTarget::leaderCount)).toList();
    }

    private @Nullable TransferBatch offer(TransferTarget target, PlannedTransfer.Reason reason,
            int wantedCount, long nowNanos) {
        List<PlannedTransfer> transfers = plan.next(target, reason, nowNanos);
        if (transfers.isEmpty()) {
            return null;
        }
        Map<Long, Integer> priorities = new HashMap<>();
        transfers.forEach(transfer -> priorities.put(transfer.nextLeader().group().id(),
                transfer.nextLeader().priority(peers.memberId())));
        peers.send(target.id(), new LeaderOffer(++offerNumber, plan.leaderCount(), wantedCount,
                reason == PlannedTransfer.Reason.BALANCE, priorities));
        return new TransferBatch(offerNumber, target, transfers, nowNanos);
    }
}
