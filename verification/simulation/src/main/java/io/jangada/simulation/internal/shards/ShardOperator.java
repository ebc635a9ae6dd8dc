// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.shards;

import io.jangada.raftnode.ChangeResult;
import io.jangada.raftnode.Member;
import io.jangada.simulation.Fault;
import io.jangada.simulation.internal.kit.RarePoints;
import io.jangada.simulation.internal.seed.Chance;
import io.jangada.simulation.internal.world.Seat;
import io.jangada.simulation.internal.world.ServerProcess;
import io.jangada.simulation.internal.world.Shard;
import io.jangada.simulation.internal.world.World;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Does to the shards what the operator of a sharded store does. With {@link Fault#KILL} it stops single members, and with
 * {@link Fault#TRANSFER} it moves leaders. With {@link Fault#MEMBERSHIP} it moves members, and destroys shards to use their numbers again.
 * It only changes a shard's {@code Placement}, and then repeats its calls until the hosts agree with that.
 */
public final class ShardOperator {
    private static final Duration LOOK = Duration.ofMillis(100);
    private static final Duration PAUSE_MAX = Duration.ofSeconds(5);
    private static final Duration CATCH_UP = Duration.ofSeconds(3);

    private final World world;
    private final Chance chance;
    private final List<Consumer<Shard>> actions = new ArrayList<>();
    private boolean over;

    public ShardOperator(World world) {
        this.world = world;
        chance = Chance.of(world.scenario().seed(), "shard operator");
        Set<Fault> faults = world.scenario().faults();
        if (faults.contains(Fault.KILL)) {
            actions.add(this::stopAMember);
        }
        if (faults.contains(Fault.TRANSFER)) {
            actions.add(this::transfer);
        }
        if (faults.contains(Fault.MEMBERSHIP)) {
            actions.add(this::move);
            actions.add(this::destroy);
        }
    }

    public void begin() {
        if (!actions.isEmpty()) {
            nextAction();
        }
        reconcile();
    }

    /** Begins no more actions, but completes the open ones. */
    public void end() {
        over = true;
    }

    private void nextAction() {
        world.later(chance.span(World.SHORT, PAUSE_MAX), () -> {
            if (!over) {
                Shard shard = chance.oneOf(world.shards().all());
                if (!shard.running().isEmpty()) {
                    chance.oneOf(actions).accept(shard);
                }
                nextAction();
            }
        });
    }

    private void stopAMember(Shard shard) {
        long host = chance.oneOf(shard.running()).id();
        world.marks().see(RarePoints.Point.SHARD_STOPPED_ON_ONE_HOST);
        shard.placement().hold(host);
        world.later(chance.span(LOOK, World.LONG), () -> shard.placement().release(host));
    }

    private void transfer(Shard shard) {
        Shard.Running asked = chance.oneOf(shard.running());
        long to = chance.oneOf(shard.placement().hosts());
        asked.process().application().execute(() -> {
            CompletableFuture<?> _ = asked.node().transferLeadership(to);
        });
    }

    private void move(Shard shard) {
        List<Long> free = new ArrayList<>(world.shards().hosts());
        free.removeAll(shard.placement().hosts());
        if (!free.isEmpty() && mayChange(shard)) {
            long from = chance.oneOf(shard.placement().hosts());
            long to = chance.oneOf(free);
            world.trace().tell(shard + " moves from member " + from + " to member " + to);
            shard.placement().beginMove(to);
            continueMove(shard, from, to);
        }
    }

    /* A call may never end, because its process may. So the operator repeats it after a fixed time. */
    private void continueMove(Shard shard, long from, long to) {
        CompletableFuture<ChangeResult> answer = new CompletableFuture<>();
        shard.leader().ifPresent(leader -> leader.process().application().execute(() -> {
            CompletableFuture<?> _ = leader.node().membership()
                    .move(from, new Member(to, List.of()), CATCH_UP).thenAccept(answer::complete);
        }));
        world.later(CATCH_UP, () -> {
            world.trace()
                    .tell(shard + ", the move: " + (answer.isDone() ? answer.join() : "no answer"));
            if (answer.isDone() && answer.join() instanceof ChangeResult.Done) {
                world.marks().see(RarePoints.Point.SHARD_MOVED);
                shard.placement().endMove(from);
            } else {
                continueMove(shard, from, to);
            }
        });
    }

    private void destroy(Shard shard) {
        if (mayChange(shard)) {
            world.trace().tell(shard + " is destroyed");
            shard.placement().retire();
        }
    }

    /* A lost disk and a change of hosts could together destroy a majority's data. */
    private boolean mayChange(Shard shard) {
        return shard.mayLoseADisk() && world.present().stream().noneMatch(world::isRecovering);
    }

    private void reconcile() {
        for (ServerProcess process : world.processes()) {
            // These calls block, so they cannot return while a loop of the host stands still.
            if (!process.loops().isHeldUp() && !process.hasFailed()
                    && !process.node().status().stopped()) {
                reconcile(process);
            }
        }
        for (Shard shard : world.shards().all()) {
            if (shard.placement().isRetired() && shard.running().isEmpty()) {
                world.marks().see(RarePoints.Point.SHARD_NUMBER_USED_AGAIN);
                world.shards().beginNextGeneration(shard);
            }
        }
        world.later(LOOK, this::reconcile);
    }

    private void reconcile(ServerProcess process) {
        try {
            world.shards().reconcile(process);
        } catch (IOException failed) {
            Seat seat = world.seat(process.id());
            if (!seat.hadDiskFault() && !seat.disk().isCrashed()) {
                throw world.invariants().unexpected(seat.id(), failed);
            }
            world.trace().tell("the operator fails on member " + seat.id() + ": " + failed);
            process.failed(failed);
        }
    }
}
