// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.shards;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.Consistency;
import io.jangada.raftnode.ProposalResult;
import io.jangada.raftnode.QueryResult;
import io.jangada.raftnode.ReadResult;
import io.jangada.server.internal.apply.ApplyResult;
import io.jangada.simulation.internal.check.CounterHistory;
import io.jangada.simulation.internal.kit.BrokenPromise;
import io.jangada.simulation.internal.kit.RarePoints;
import io.jangada.simulation.internal.kit.Scenarios;
import io.jangada.simulation.internal.seed.Chance;
import io.jangada.simulation.internal.world.ServerProcess;
import io.jangada.simulation.internal.world.Shard;
import io.jangada.simulation.internal.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The clients of the shards. They call in short bursts, and leave a shard enough time between two bursts to fall asleep. */
public final class ShardCalls {
    private static final int BURST_CALLS_MAX = 8;
    private static final int PAUSE_TIMEOUTS_MAX = 30;
    /** Allows for rounding, because each member's clock has its own rate. */
    private static final long SLACK_NANOS = 1_000;

    /** A call without an answer. */
    private record Open(Shard shard, Shard.Running member, String what) {}

    private final World world;
    private final Chance chance;
    private final List<Open> open = new ArrayList<>();
    private int count;
    private boolean over;

    public ShardCalls(World world) {
        this.world = world;
        chance = Chance.of(world.scenario().seed(), "shard calls");
    }

    public void begin() {
        world.shards().all().forEach(shard -> nextBurst(shard.group()));
    }

    /** Ends the random calls. */
    public void end() {
        over = true;
    }

    /** The number of calls so far. */
    public int count() {
        return count;
    }

    private void nextBurst(long group) {
        Duration timeout = Scenarios.electionTimeout(world.scenario());
        world.later(chance.span(World.SHORT, timeout.multipliedBy(PAUSE_TIMEOUTS_MAX)), () -> {
            if (!over) {
                for (int i = chance.between(1, BURST_CALLS_MAX); i > 0; i--) {
                    world.later(chance.span(Duration.ZERO, timeout),
                            () -> world.shards().find(group).ifPresent(this::callAnyMember));
                }
                nextBurst(group);
            }
        });
    }

    private void callAnyMember(Shard shard) {
        if (!over && !shard.running().isEmpty()) {
            if (world.wires().silences().isAsleep(shard.group()) && shard.leader().isPresent()) {
                world.marks().see(RarePoints.Point.CALL_WAKES_A_SHARD);
            }
            call(shard, chance.oneOf(shard.running()));
        }
    }

    /** Makes a call of a random kind. */
    void call(Shard shard, Shard.Running member) {
        switch (chance.between(0, 5)) {
            case 0, 1, 2 -> write(shard, member);
            case 3, 4 -> read(shard, member);
            default -> readRecent(shard, member);
        }
    }

    public void write(Shard shard, Shard.Running member) {
        Bytes command = Bytes.utf8("write " + count);
        CounterHistory history = shard.history();
        long before = history.returnedMax();
        history.proposed(command);
        send(new Open(shard, member, command.toUtf8()), () -> member.node().propose(command),
                result -> {
                    if (result instanceof ProposalResult.Applied<ApplyResult> applied) {
                        history.written(command, before,
                                ((ApplyResult.Done) applied.result()).revision());
                    } else if (result instanceof ProposalResult.Refused) {
                        history.refused(command);
                    }
                });
    }

    /** Makes a linearizable read: by lease, if the scenario has leases. */
    void read(Shard shard, Shard.Running member) {
        long before = shard.history().returnedMax();
        long cameNanos = world.loops().clock().nanos();
        send(new Open(shard, member, "a read"),
                () -> member.node().read(Consistency.LINEARIZABLE, member.counter()::count),
                result -> {
                    if (result instanceof QueryResult.Answered<Long> answered) {
                        shard.history().read(before, answered.value());
                        shard.invariants().served(member.id(), cameNanos);
                    }
                });
    }

    private void readRecent(Shard shard, Shard.Running member) {
        Duration lag = chance.span(World.SHORT, World.LONG);
        long sinceNanos = world.loops().clock().nanos() - member.process().loops().worldNanos(lag)
                - SLACK_NANOS;
        send(new Open(shard, member, "a read that may lag"),
                () -> member.node().read(Consistency.within(lag)), result -> {
                    if (result instanceof ReadResult.Ready(long index)) {
                        shard.invariants().servedRecent(member.id(), index, sinceNanos);
                    }
                });
    }

    /** Waits for an entry that never comes. This read sends no message, and only its timeout ends it. */
    void readAhead(Shard shard, Shard.Running member) {
        send(new Open(shard, member, "a read of a future entry"),
                () -> member.node().read(Consistency.atLeast(Long.MAX_VALUE)), result -> {
                    if (result instanceof ReadResult.Ready) {
                        throw new BrokenPromise("reads lag no more than they may",
                                "a read of a future entry returns " + result);
                    }
                });
    }

    private <T> void send(Open call, Supplier<CompletableFuture<T>> ask, Consumer<T> check) {
        count++;
        open.add(call);
        call.member().process().application().execute(() -> {
            CompletableFuture<?> _ = ask.get().thenAccept(result -> {
                call.shard().invariants().keep(() -> check.accept(result));
                open.remove(call);
            });
        });
    }

    /** Whether every call has ended, or its process has. */
    boolean haveEnded() {
        List<ServerProcess> alive = world.processes();
        open.removeIf(call -> !alive.contains(call.member().process()));
        return open.isEmpty();
    }

    /** Throws if a call is still open. */
    void checkEnded() {
        if (!haveEnded()) {
            Open call = open.getFirst();
            throw call.shard().broken("calls end by their timeout",
                    "has not answered " + call.what() + " on member " + call.member().id());
        }
    }
}
