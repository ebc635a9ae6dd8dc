// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.world;

import io.jangada.raft.RoleName;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.MemoryState;
import io.jangada.raftnode.MemoryStateMachine;
import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.RaftObserver;
import io.jangada.simulation.Scenario;
import io.jangada.simulation.internal.kit.BrokenPromise;
import io.jangada.simulation.internal.kit.MemberFiles;
import io.jangada.simulation.internal.kit.RarePoints;
import io.jangada.simulation.internal.seed.Chance;
import io.jangada.simulation.internal.seed.Seeds;
import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A second group on a member's host, for one seed in three. It has no other member, and writes a
 * few commands at each start. Then it stays quiet, or its state machine throws. The shared log must
 * copy these entries again and again to free space, and must never lose them (ADR 15). Belongs to a
 * machine, and outlives its processes.
 */
public final class QuietGroup {
    private static final Bytes POISON = Bytes.utf8("poison");
    private static final int COMMANDS_MAX = 3;
    private static final int COMMAND_BYTES_MAX = 600;
    private static final Duration TICK = Duration.ofMillis(500);

    private final Scenario scenario;
    private final long member;
    private final Chance chance;
    /**
     * An index that the group is known to have committed, because its state machine was applying
     * it; 0 if none.
     */
    private long committed;

    QuietGroup(Scenario scenario, long member) {
        this.scenario = scenario;
        this.member = member;
        chance = Chance.of(scenario.seed(), "quiet group of member " + member);
    }

    /**
     * The group's ID. It differs from host to host, because hosts tell each other about their
     * groups.
     */
    private long group() {
        return MemberFiles.GROUP + member;
    }

    /** Records that the disk has lost data. The group has no other member to recover it from. */
    public void lost() {
        committed = 0;
    }

    /** Checks {@code disk}, a copy of the machine's disk before a start. */
    void check(MemoryDisk disk) {
        if (committed > 0 && MemberFiles.durable(scenario, member, disk, group())
                .filter(log -> log.has(committed, null)).isEmpty()) {
            throw new BrokenPromise("a quiet group keeps its entries",
                    "member " + member + " has lost entry " + committed + " of its second group");
        }
    }

    /** Starts the group on {@code host}. The group stays stopped if it has lost data or the disk fails. */
    void start(RaftHost host, Seat seat, World world) {
        if (!Seeds.hasQuietGroups(scenario.seed())) {
            return;
        }
        State state = new State(world);
        try {
            if (committed == 0) {
                host.declareNew(group());
            }
            RaftNode<Boolean> node = host.start(GroupConfig
                    .builder(group(), GroupStart.NEW, List.of(new Member(member, List.of())))
                    .tick(TICK).limits(SeedTuning.LIMITS).build(),
                    new MemoryStateMachine<>(state));
            state.applies = () -> committed = Math.max(committed, node.status().applied() + 1);
            node.addObserver(new RaftObserver() {
                @Override
                public void roleChanged(RoleName role, long term) {
                    if (role == RoleName.LEADER) {
                        propose(node);
                    }
                }
            });
        } catch (IOException refused) {
            if (!seat.hadDiskFault() && !seat.disk().isCrashed()) {
                throw world.invariants().broken("a quiet group keeps its entries",
                        "member " + member + " cannot start its second group: " + refused);
            }
            world.trace().tell("the second group of member " + member + " does not start");
        }
    }

    private void propose(RaftNode<Boolean> node) {
        for (int i = chance.between(0, COMMANDS_MAX); i > 0; i--) {
            CompletableFuture<?> _ = node
                    .propose(Bytes.utf8("x".repeat(chance.between(1, COMMAND_BYTES_MAX))));
        }
        if (chance.once(3)) {
            CompletableFuture<?> _ = node.propose(POISON);
        }
    }

    /** An empty state that fails at {@link #POISON}. */
    private static final class State implements MemoryState<Boolean> {
        private final World world;
        private Runnable applies = () -> {};

        State(World world) {
            this.world = world;
        }

        @Override
        public Boolean apply(Bytes command) {
            world.flags().check("a state machine");
            applies.run();
            if (command.equals(POISON)) {
                world.trace().marks().see(RarePoints.Point.SECOND_GROUP_FAILS);
                throw new IllegalStateException("the state machine fails, as planned");
            }
            world.flags().maybeLeave();
            return true;
        }

        @Override
        public Bytes save() {
            return Bytes.EMPTY;
        }

        @Override
        public void load(Bytes saved) {}
    }
}
