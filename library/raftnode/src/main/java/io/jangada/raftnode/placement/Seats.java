// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.placement;

import io.jangada.raftnode.protocol.internal.PeerMessage.LeaderOffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A host's running groups, and the possible moves of those that it leads. Each change of a group updates only its own moves, so nobody
 * has to search all groups. Belongs to the node loop.
 */
final class Seats {
    private final long member;
    private final boolean balances;
    private final Map<Long, Seat> running = new HashMap<>();
    private final Map<Seat, List<Move>> led = new HashMap<>();
    private final Map<Long, Target> targets = new TreeMap<>();

    Seats(long member, boolean balances) {
        this.member = member;
        this.balances = balances;
    }

    /** Takes note of a group that has started, changed or stopped. */
    void update(Seat seat, long nowNanos) {
        if (seat.standing().isStopped()) {
            running.remove(seat.group(), seat);
        } else {
            running.put(seat.group(), seat);
        }
        List<Move> former = led.remove(seat);
        if (former != null) {
            former.forEach(Move::cancel);
        }
        if (seat.leads()) {
            led.put(seat, enqueueMoves(seat, nowNanos));
        } else if (former != null) {
            seat.stoppedLeading(nowNanos);
        }
    }

    private List<Move> enqueueMoves(Seat seat, long nowNanos) {
        List<Move> moves = new ArrayList<>();
        for (long voter : seat.standing().confState().voters()) {
            int rank = Integer.compare(seat.priority(voter), seat.priority(member));
            if (rank > 0 || (rank == 0 && balances && voter != member)) {
                Target target = targets.computeIfAbsent(voter, id -> new Target(id, nowNanos));
                moves.add(Move.enqueue(seat, target,
                        rank > 0 ? Move.Reason.PRIORITY : Move.Reason.BALANCE, nowNanos));
            }
        }
        return List.copyOf(moves);
    }

    @Nullable
    Seat of(long group) {
        return running.get(group);
    }

    int leaderCount() {
        return led.size();
    }

    @Nullable
    Target target(long peer) {
        return targets.get(peer);
    }

    Collection<Target> targets() {
        return targets.values();
    }

    /** Forgets the peers without moves, unless they are still paused. */
    void prune(long nowNanos) {
        targets.values()
                .removeIf(target -> target.hasNoMoves() && target.backoff().isOver(nowNanos));
    }

    /** The next moves for one offer. This postpones a move if its group has a better one. */
    List<Move> next(Target target, Move.Reason reason, long nowNanos) {
        List<Move> due = target.queue(reason).stream().limit(LeaderOffer.GROUPS_MAX)
                .takeWhile(move -> move.isDue(nowNanos)).toList();
        List<Move> best = new ArrayList<>();
        for (Move move : due) {
            if (led.getOrDefault(move.seat(), List.of()).stream()
                    .anyMatch(other -> other.precedes(move, nowNanos))) {
                move.postpone(nowNanos);
            } else {
                best.add(move);
            }
        }
        return best;
    }
}
