// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfState;
import io.jangada.raftnode.VirtualEventLoops;
import io.jangada.wal.disk.DiskError;
import io.jangada.wal.disk.DiskFault;
import io.jangada.wal.disk.DiskFile;
import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/**
 * Bugs of the simulator itself, which made it blame correct members. Each script drives a {@link World} without clients or random faults.
 * As for {@link MemberScenariosTest}, a patch in {@code src/regressions} puts each bug back.
 */
class SimulatorScenariosTest {
    /** Decides the members' options and the delays of messages and restarts. No script relies on them. */
    private static final long SEED = Long.getLong("jangada.seed", 1);
    private static final Path SEGMENT = SimulatedMember.LOG.resolve("0000000000000001.wal");

    /**
     * One fault makes the calls to a disk fail, and other faults damage a file of that disk. The failing calls are meant for
     * the member. The simulator must not run into them when it chooses a place for the damage.
     */
    @Test
    void damagesADiskWhoseCallsFail() throws IOException {
        MemoryDisk disk = new MemoryDisk();
        disk.createDirectories(SimulatedMember.LOG);
        try (DiskFile file = disk.create(SEGMENT)) {
            file.write(Bytes.utf8("the records of a log").asByteBuffer(), 0);
        }
        disk.faults(
                (call, path) -> Optional.of(new DiskFault(DiskError.EIO, DiskFault.Done.NOTHING)));
        DiskDamage damage = new DiskDamage(new Trace(new VirtualEventLoops().clock()),
                Chance.of(SEED, "damage"));

        damage.misdirectWrites(disk);
        damage.loseFile(disk, Optional.empty());

        assertThat(disk.copy().exists(SEGMENT)).isFalse();
    }

    /**
     * A sector of a log becomes unreadable before the cluster has applied any entry. The member refuses to start. The simulator must count
     * that as a loss although no entry is missing, and give the member a new disk. Otherwise the member never runs again.
     */
    @Test
    void replacesADiskThatBreaksBeforeTheFirstEntry() {
        run(3, world -> {
            Seat first = start(world, 1);
            world.crashForLoss(first, Fault.READ_ERROR);
            first.disk().breakSector(SEGMENT, 0);

            world.start(first);
            assertThat(first.process()).isEmpty();

            await(world, "member 1 runs", () -> first.process().isPresent());
        });
    }

    /**
     * The log of member 1 becomes unreadable before any peer has heard of the member. The others begin without it. Then it gets a new disk.
     * It has promised nothing, so it may vote before it has caught up. The simulator must not report that as a vote after a loss.
     */
    @Test
    void letsAMemberWithoutPromisesVoteOnANewDisk() {
        run(3, world -> {
            Seat first = start(world, 1);
            world.crashForLoss(first, Fault.READ_ERROR);
            first.disk().breakSector(SEGMENT, 0);
            start(world, 2);
            start(world, 3);
            await(world, "the others apply an entry", () -> world.invariants().appliedMax() > 0);

            world.start(first);
            await(world, "member 1 runs", () -> first.process().isPresent());
            SimulatedMember member = first.process().orElseThrow();
            member.loops().pause(member.loops().find("apply").orElseThrow());
            await(world, "member 1 may vote", () -> member.node().status().votes());

            assertThat(member.node().status().applied())
                    .isLessThan(world.invariants().appliedMax());
            assertThatNoException().isThrownBy(() -> world.invariants().look(1));
        });
    }

    /**
     * The only member of a cluster finds its log damaged. No peer could repair it. So a simulated member must do what the server does:
     * refuse to start, and leave the log in place.
     */
    @Test
    void onlyMemberKeepsALogThatItCannotRead() {
        run(1, world -> {
            Seat only = start(world, 1);
            await(world, "it applies an entry", () -> world.invariants().appliedMax() > 0);
            world.kill(only);
            // The checks must expect the damage. With crashForLoss, the member would get a new disk.
            world.invariants().forgot(1, true);
            only.quietGroup().lost();
            only.disk().zeroSector(SEGMENT, 0);

            world.start(only);

            assertThat(only.disk().list(SimulatedMember.LOG))
                    .noneMatch(name -> name.endsWith(".damaged"));
            assertThat(only.process()).isEmpty();
        });
    }

    /*
     * 1. Leader 2 commits entry 2 with member 1, and loses its links before it can say so.
     * 2. Its vote tells member 1 the commit index, and member 1 announces that as the next leader.
     * 3. The check must count member 2, although a leader sends no acknowledgement.
     */
    @Test
    void commitThatAnElectionToldCountsTheEarlierLeader() {
        Commits commits = new Commits();
        commits.configuration(1,
                new ConfState(List.of(1L, 2L, 3L), List.of(), List.of(), List.of(), false));
        commits.elected(2, 2, Set.of(1L, 2L));
        commits.own(2, 2);
        commits.acknowledged(1, 2, 2);
        commits.elected(1, 3, Set.of(1L, 2L));

        commits.committed(1, 3, 2);
        commits.settle();

        commits.committed(1, 3, 3);
        assertThatThrownBy(commits::settle).hasMessageContaining("index=3");
    }

    private interface Script {
        void play(World world) throws IOException;
    }

    /** Plays {@code script} in a world that has machines for so many voters. No process runs at first. */
    private static void run(int voters, Script script) {
        VirtualEventLoops loops = new VirtualEventLoops();
        World world = new World(
                Scenario.of(SEED, Set.of(), Duration.ZERO).with(Size.VOTERS, voters), loops,
                new Trace(loops.clock()));
        world.sitVoters();
        Optional<Violation> broken = SharedThread.call(() -> {
            try {
                script.play(world);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return world.invariants().broken();
        });
        assertThat(broken).isEmpty();
    }

    private static Seat start(World world, long id) {
        Seat seat = requireNonNull(world.seats().get(id));
        world.start(seat);
        return seat;
    }

    private static void await(World world, String what, BooleanSupplier condition) {
        assertThat(world.loops().runUntil(condition, Duration.ofSeconds(30))).as(what).isTrue();
    }
}
