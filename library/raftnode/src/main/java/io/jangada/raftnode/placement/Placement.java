// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.placement;

import io.jangada.raftnode.Clock;
import io.jangada.raftnode.host.HostParts;
import io.jangada.raftnode.protocol.internal.PeerMessage;
import io.jangada.raftnode.protocol.internal.PeerMessage.LeaderAnswer;
import io.jangada.raftnode.protocol.internal.PeerMessage.LeaderOffer;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Moves a host's leaders to better places, by transfers only (Raft thesis 3.10). The host offers some groups to a peer, the peer's
 * {@link Intake} accepts those that it can lead, and the host transfers them. It has one such {@link Batch} at a time. A peer that is
 * closing, or runs an earlier release, does not answer, and so gets no leaders.
 *
 * <p>The moves come to an end, whatever each member believes about the others' priorities. The peer compares the priority that it gives
 * itself with the one that the leader gives itself. So each move either raises the priority of the group's leader, or keeps it and goes to a
 * host with at least two leaders fewer. The second kind lowers the sum of the squares of the hosts' counts.
 *
 * <p>Once a round, an empty offer asks each {@link Target} for its count. A host without targets has no timer and sends nothing.
 *
 * <p>Any thread may call the public methods. The state belongs to the node loop.
 */
public final class Placement {
    private static final long ROUND_NANOS = Duration.ofSeconds(1).toNanos();
    /** The time between two steps while leaders move. */
    private static final long STEP_NANOS = Duration.ofMillis(100).toNanos();

    private final HostParts host;
    private final Clock clock;
    private final BooleanSupplier isClosing;
    private final Seats seats;
    private final Intake intake;
    private final Balance balance = new Balance();
    private @Nullable Batch batch;
    private long offerNumber;
    private long nextRoundNanos;
    private boolean isScheduled;

    /** @param balances whether this host also gives leaders to peers of the same priority */
    public Placement(HostParts host, boolean balances, BooleanSupplier isClosing) {
        this.host = host;
        this.isClosing = isClosing;
        clock = host.loops().clock();
        seats = new Seats(host.memberId(), balances);
        intake = new Intake(host.memberId(), seats);
        nextRoundNanos = clock.nanos();
    }

    /** Includes a group until it stops. */
    public void add(Seat seat) {
        host.nodeLoop().execute(() -> {
            seat.onChange(() -> changed(seat));
            changed(seat);
        });
    }

    public void receive(long from, LeaderOffer offer, Consumer<PeerMessage> reply) {
        host.nodeLoop().execute(() -> {
            if (!isClosing.getAsBoolean()) {
                reply.accept(intake.answer(from, offer, clock.nanos()));
            }
        });
    }

    public void receive(long from, LeaderAnswer answer) {
        host.nodeLoop().execute(() -> {
            Target target = seats.target(from);
            if (target != null) {
                target.answered(answer.leaderCount(), clock.nanos());
            }
            if (batch != null && !isClosing.getAsBoolean()) {
                batch.receive(from, answer, clock.nanos());
            }
        });
    }

    private void changed(Seat seat) {
        seats.update(seat, clock.nanos());
        if (seat.leads()) {
            intake.arrived(seat.group());
            maybeSchedule(STEP_NANOS);
        }
    }

    private void maybeSchedule(long delayNanos) {
        if (!isScheduled && (batch != null || !seats.targets().isEmpty())) {
            isScheduled = true;
            host.nodeLoop().schedule(this::step, delayNanos);
        }
    }

    private void step() {
        if (isClosing.getAsBoolean()) {
            return;
        }
        long nowNanos = clock.nanos();
        if (nowNanos - nextRoundNanos >= 0) {
            nextRoundNanos = nowNanos + ROUND_NANOS;
            askForCounts();
        }
        if (batch == null || batch.advance(nowNanos)) {
            seats.prune(nowNanos);
            batch = nextBatch(nowNanos);
        }
        isScheduled = false;
        maybeSchedule(batch == null ? ROUND_NANOS : STEP_NANOS);
    }

    private void askForCounts() {
        var empty = new LeaderOffer(++offerNumber, seats.leaderCount(), 0, true, Map.of()).encode();
        seats.targets().forEach(target -> host.network().sendNote(target.id(), empty));
    }

    private @Nullable Batch nextBatch(long nowNanos) {
        for (Target target : due(Move.Reason.PRIORITY, nowNanos)) {
            Batch offered = offer(target, Move.Reason.PRIORITY, LeaderOffer.GROUPS_MAX, nowNanos);
            if (offered != null) {
                return offered;
            }
        }
        List<Target> due = due(Move.Reason.BALANCE, nowNanos);
        int own = seats.leaderCount();
        int surplus = balance.surplus(own, due.isEmpty() ? own : due.getFirst().leaderCount(),
                seats.targets().stream().filter(target -> target.answers(nowNanos))
                        .map(Target::leaderCount).toList());
        return surplus == 0 ? null : offer(due.getFirst(), Move.Reason.BALANCE, surplus, nowNanos);
    }

    /** The peers that may get an offer now, with the fewest leaders first. */
    private List<Target> due(Move.Reason reason, long nowNanos) {
        return seats.targets().stream()
                .filter(target -> target.isDue(reason, nowNanos)
                        && host.network().isConnected(target.id()))
                .sorted(Comparator.comparingInt(Target::leaderCount)).toList();
    }

    private @Nullable Batch offer(Target target, Move.Reason reason, int wantedCount,
            long nowNanos) {
        List<Move> moves = seats.next(target, reason, nowNanos);
        if (moves.isEmpty()) {
            return null;
        }
        Map<Long, Integer> priorities = new HashMap<>();
        moves.forEach(
                move -> priorities.put(move.seat().group(), move.seat().priority(host.memberId())));
        host.network().sendNote(target.id(), new LeaderOffer(++offerNumber, seats.leaderCount(),
                wantedCount, reason == Move.Reason.BALANCE, priorities).encode());
        return new Batch(offerNumber, target, moves, nowNanos);
    }
}
