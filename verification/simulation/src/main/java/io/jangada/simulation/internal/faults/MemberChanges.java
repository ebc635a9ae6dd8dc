// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.faults;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.ChangeResult;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.Membership;
import io.jangada.simulation.Fault;
import io.jangada.simulation.Size;
import io.jangada.simulation.internal.kit.MemberFiles;
import io.jangada.simulation.internal.kit.RarePoints;
import io.jangada.simulation.internal.seed.Chance;
import io.jangada.simulation.internal.world.Seat;
import io.jangada.simulation.internal.world.ServerProcess;
import io.jangada.simulation.internal.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Adds, promotes, removes and replaces members, as an operator would. */
final class MemberChanges {
    private static final int MEMBERS_MAX = 9;
    private static final Duration CATCH_UP = Duration.ofSeconds(10);
    private static final Duration SLOW_FORCE = Duration.ofMillis(50);
    private static final Duration LOOK = Duration.ofMillis(5);
    private static final int LOOKS_MAX = 100;

    private final World world;
    private final Chance chance;
    private long lastId;
    private int open;
    private boolean over;

    MemberChanges(World world, Chance chance) {
        this.world = world;
        this.chance = chance;
        lastId = world.lastId();
    }

    /** Whether a change of membership may be in progress. */
    boolean isOpen() {
        return open > 0;
    }

    private Member newMember() {
        return new Member(++lastId, List.of());
    }

    /** Adds a learner, if there is a leader. */
    void addLearner() {
        world.leader().ifPresent(leader -> add(leader, true, _ -> {}));
    }

    /** Adds voters one by one until the cluster has as many as the scenario says. A forced cluster begins with a single voter. */
    void grow() {
        if (world.seats().size() < world.scenario().count(Size.VOTERS)) {
            world.later(chance.span(World.SHORT, Duration.ofSeconds(2)), () -> {
                if (!over) {
                    world.leader().filter(_ -> !isOpen()).ifPresent(this::addVoter);
                    grow();
                }
            });
        }
    }

    /** Either the server promotes the member, or the library does. */
    private void addVoter(ServerProcess leader) {
        boolean byLibrary = chance.once(2);
        add(leader, byLibrary, member -> {
            if (byLibrary) {
                told(RarePoints.Change.ADD_VOTER, "add voter " + member.id(),
                        leader.node().membership().addVoter(member, CATCH_UP));
            }
        });
    }

    /** Adds a member as {@code MemberAdd} does: as a learner, with a record for the state's list. {@code then} runs after a success. */
    private void add(ServerProcess leader, boolean staysLearner, Consumer<Member> then) {
        Member member = newMember();
        world.memory().choose(member.id());
        join(member);
        var listed = MemberFiles.listed(List.of(member)).getFirst().toBuilder();
        listed.getRaftAttributesBuilder().setIsLearner(staysLearner);
        CompletableFuture<ChangeResult> end = leader.node().membership().addLearner(member,
                Bytes.wrap(listed.build().toByteArray()));
        told(RarePoints.Change.ADD_LEARNER, "add learner " + member.id(), end);
        var _ = end.thenAccept(result -> {
            if (result instanceof ChangeResult.Done) {
                then.accept(member);
            }
        });
    }

    private void join(Member member) {
        List<Member> all = new ArrayList<>();
        world.present().forEach(seat -> all.add(new Member(seat.id(), List.of())));
        all.add(member);
        all.sort(Comparator.comparingLong(Member::id));
        Seat seat = world.sit(member.id(), GroupStart.JOIN, all);
        world.later(chance.span(World.SHORT, Duration.ofSeconds(2)), () -> world.start(seat));
    }

    /** Requests a random change, if there is a leader. */
    void change() {
        world.leader().ifPresent(leader -> {
            Membership membership = leader.node().membership();
            List<Long> voters = leader.node().status().confState().voters();
            if (voters.size() == 2 && world.shards().isEmpty()
                    && world.scenario().faults().contains(Fault.CRASH)
                    && chance.once(2)) {
                removeAndCrash(leader, voters.get(voters.getFirst() == leader.id() ? 1 : 0));
                return;
            }
            Seat other = chance.oneOf(world.present());
            boolean mustStay = world.shards().hosts().contains(other.id());
            switch (chance.between(0, mustStay ? 2 : 4)) {
                case 0 -> {
                    if (world.present().size() < MEMBERS_MAX) {
                        addLearner();
                    }
                }
                case 1 -> {
                    if (world.present().size() < MEMBERS_MAX) {
                        addVoter(leader);
                    }
                }
                case 2 -> told(RarePoints.Change.PROMOTE, "promote " + other.id(),
                        membership.promote(other.id()));
                case 3 -> told(RarePoints.Change.REMOVE, "remove " + other.id(),
                        membership.remove(other.id()));
                default -> {
                    if (other.process().isEmpty() || replacesLiveMember()) {
                        add(leader, true,
                                member -> told(RarePoints.Change.REPLACE,
                                        "replace " + other.id() + " by " + member.id(),
                                        membership.replace(other.id(), member, CATCH_UP)));
                    }
                }
            }
        });
    }

    /*
     * Provokes etcd-io/etcd#12359:
     * 1. The leader of two voters removes the other voter, while its own disk is slow.
     * 2. The other member becomes a learner, and gets an entry that the leader has not stored yet.
     * 3. The leader crashes, and forgets that the change is committed.
     * 4. It believes that it needs the vote of the other member, which refuses because its log is longer.
     */
    private void removeAndCrash(ServerProcess leader, long other) {
        world.forcesTake(leader.id(), SLOW_FORCE);
        told(RarePoints.Change.REMOVE, "remove " + other, leader.node().membership().remove(other));
        crashOnceLearner(leader.id(), other, LOOKS_MAX);
    }

    private void crashOnceLearner(long leader, long other, int looks) {
        boolean isLearner = world.status(other)
                .filter(status -> status.confState().learners().contains(other)).isPresent();
        if (!isLearner && looks > 0) {
            world.later(LOOK, () -> crashOnceLearner(leader, other, looks - 1));
            return;
        }
        world.forcesTake(0, Duration.ZERO);
        if (isLearner && !over) {
            world.present().stream().filter(seat -> seat.id() == leader)
                    .forEach(world::crashAndComeBack);
        }
    }

    /** Causes no more crashes. */
    void end() {
        over = true;
    }

    /* Whether to replace a member that may be alive, as an operator would if it seemed dead. */
    private boolean replacesLiveMember() {
        return world.present().size() < MEMBERS_MAX && chance.once(2);
    }

    private void told(RarePoints.Change change, String what, CompletableFuture<ChangeResult> end) {
        world.trace().tell(what);
        open++;
        var _ = end.thenAccept(result -> {
            world.trace().tell(what + ": " + result);
            switch (result) {
                case ChangeResult.Done _ -> world.marks().done(change);
                case ChangeResult.Refused refused ->
                    world.marks().refused(change, refused.reason());
                case ChangeResult.Unknown _ -> {
                }
            }
            if (result instanceof ChangeResult.Unknown) {
                world.later(CATCH_UP, () -> open--);
            } else {
                open--;
            }
        });
    }
}
