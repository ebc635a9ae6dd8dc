// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.cluster;

import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.ReadView;
import io.jangada.mvcc.backend.MemoryBackend;
import io.jangada.raft.model.ConfState;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.Member;
import io.jangada.server.backup.RevisionBump;
import io.jangada.server.internal.apply.Applier;
import io.jangada.server.internal.apply.Members;
import io.jangada.server.internal.cluster.Origin;
import io.jangada.server.internal.etcdfiles.SnapshotFile;
import io.jangada.server.internal.restore.RestoredMember;
import io.jangada.simulation.Fault;
import io.jangada.simulation.Scenario;
import io.jangada.simulation.internal.kit.BrokenPromise;
import io.jangada.simulation.internal.kit.Configurations;
import io.jangada.simulation.internal.kit.MemberFiles;
import io.jangada.simulation.internal.kit.RarePoints;
import io.jangada.simulation.internal.seed.Chance;
import io.jangada.simulation.internal.world.Seat;
import io.jangada.simulation.internal.world.World;
import io.jangada.wal.Wal;
import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Starts new clusters from the remains of an old one, as an operator would after the loss of a
 * majority. The new cluster has the old cluster's ID, and a restored one also has its member IDs.
 *
 * <p>The survivor is a copy of one member, taken at a random moment while faults are being
 * injected. The old cluster still runs to its end, so that its own promises are checked. Its
 * members then come back with later terms and longer logs than the survivor's.
 */
public final class Disasters {
    private static final int NEW_CLUSTERS_MAX = 2;
    private static final int BUMP_MAX = 1_000_000;

    public enum Way {
        /** {@code snapshot restore} of an earlier backup. */
        BACKUP,
        /** {@code snapshot save --data-dir} on the survivor, and then {@code snapshot restore}. */
        EXPORT,
        /** {@code --force-new-cluster}. */
        FORCE
    }

    /** How the next cluster begins. */
    public record Plan(Survivor survivor, Way way, RevisionBump bump) {}

    private final Scenario scenario;
    private final Chance chance;
    private int newClusters;
    private @Nullable Plan last;

    public Disasters(Scenario scenario) {
        this.scenario = scenario;
        chance = Chance.of(scenario.seed(), "disasters");
    }

    /** Chooses the time within {@code span} at which the caller asks for a {@link #plan}. */
    public Duration moment(Duration span) {
        return Duration.ofNanos(chance.below(span.toNanos() + 1));
    }

    /**
     * Decides whether a new cluster follows the one in {@code world}. The plan may repeat the last
     * one, with the same backup or directory.
     */
    public Optional<Plan> plan(World world) {
        if (!scenario.faults().contains(Fault.WIPE) || newClusters == NEW_CLUSTERS_MAX
                || !chance.once(2)) {
            return Optional.empty();
        }
        if (last != null && chance.once(2)) {
            world.marks().see(RarePoints.Point.BEGUN_TWICE);
            return Optional.of(last);
        }
        RevisionBump bump = chance.once(3)
                ? new RevisionBump(chance.between(1, BUMP_MAX), true)
                : RevisionBump.NONE;
        Way way = chance.once(2) ? Way.FORCE : chance.oneOf(List.of(Way.BACKUP, Way.EXPORT));
        return survivor(world).map(survivor -> new Plan(survivor, way, bump));
    }

    private Optional<Survivor> survivor(World world) {
        List<Seat> intact = world.present().stream().filter(seat -> !seat.isRecovering()).toList();
        if (intact.isEmpty()) {
            return Optional.empty();
        }
        return Survivor.of(chance.oneOf(intact), scenario);
    }

    /**
     * Ends {@code old}, and creates the next cluster. The new cluster suffers faults for half as
     * long as the first cluster did.
     */
    public ClusterRun successor(World old, Plan plan) {
        newClusters++;
        last = plan;
        Scenario next = new Scenario(chance.below(Long.MAX_VALUE), scenario.sizes(),
                scenario.options(), scenario.faults(), scenario.calm(),
                scenario.span().dividedBy(2));
        World world = old.next(next);
        world.trace().tell("a new cluster begins from member " + plan.survivor().id() + " by "
                + plan.way() + "; its log ends at " + plan.survivor().log().last());
        try {
            return new ClusterRun(world, begin(world, plan).initialState());
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** Restores or forces the new cluster, and returns its initial contents. */
    public Contents begin(World world, Plan plan) throws IOException {
        if (plan.way() == Way.BACKUP) {
            world.marks().see(RarePoints.Point.RESTORED_FROM_A_BACKUP);
            return restore(world, plan.survivor().durableState(), plan.bump());
        }
        MvccStore whole = plan.survivor().wholeState(world.marks());
        if (plan.way() == Way.FORCE && isMember(plan.survivor().id(), whole)) {
            world.marks().see(RarePoints.Point.FORCED);
            return force(world, plan.survivor(), whole);
        }
        world.marks().see(RarePoints.Point.RESTORED_FROM_A_SURVIVOR);
        return restore(world, whole, plan.bump());
    }

    private static boolean isMember(long id, MvccStore store) {
        try (ReadView view = store.view()) {
            return Configurations.isIn(Applier.applied(view).confState(), id);
        }
    }

    /**
     * Restores all voters from a snapshot of {@code source}. This uses a temporary file, because
     * the server's snapshot code needs a real file.
     */
    private static Contents restore(World world, MvccStore source, RevisionBump bump)
            throws IOException {
        Contents expected = Contents.of(source).after(bump);
        if (bump.markCompacted()) {
            world.marks().see(RarePoints.Point.RESTORED_WITH_A_BUMP);
        }
        world.sitVoters();
        Path path = Files.createTempFile("jangada-simulation", ".db");
        try (ReadView view = source.view()) {
            SnapshotFile.write(view, path);
            try (SnapshotFile file = SnapshotFile.open(path)) {
                for (Seat seat : world.present()) {
                    restore(seat, file, bump, world.scenario());
                    compare(seat.id(), MvccStore.open(seat.backend().afterCrash()), expected);
                }
            }
        } finally {
            Files.delete(path);
        }
        return expected;
    }

    private static void restore(Seat seat, SnapshotFile file, RevisionBump bump, Scenario scenario)
            throws IOException {
        RestoredMember restored = new RestoredMember(MemberFiles.listed(seat.members()));
        MemoryBackend backend = new MemoryBackend();
        restored.writeState(MvccStore.open(backend), file, bump);
        MemoryDisk disk = MemoryDisk.withWindowsRules();
        try (Wal wal = MemberFiles.openLog(scenario, seat.id(), disk)) {
            restored.writeLog(wal, MemberFiles.GROUP);
        }
        MemberFiles.stopped(seat.id(), disk).beginHistory(MemberFiles.GROUP,
                RestoredMember.BEGINNING);
        seat.insert(disk, backend, Origin.restored(file.status(), bump,
                seat.members().stream().map(Member::id).toList()));
    }

    /**
     * Forces a new cluster from {@code survivor}. The member applies its log when it starts.
     * Clients and faults wait for that, so that the state can be compared.
     */
    private Contents force(World world, Survivor survivor, MvccStore whole) throws IOException {
        long id = survivor.id();
        Seat seat = world.sit(id, GroupStart.NEW, List.of(new Member(id, List.of())));
        survivor.force(seat, world, chance);
        try (ReadView view = whole.view()) {
            Members.find(view, id).ifPresent(_ -> world.memory().choose(id));
            world.memory().raised(0, Applier.version(view));
            if (Applier.version(view) == MemberFiles.NEXT_VERSION) {
                seat.upgrade();
            }
        }
        world.start(seat);
        boolean leadsAlone = world.loops().runUntil(() -> world.status(id)
                .filter(status -> status.isLeader() && status.applied() == status.last().index()
                        && status.confState().equals(ConfState.ofVoters(List.of(id))))
                .isPresent(), world.recoveryTime());
        if (!leadsAlone) {
            throw world.invariants().broken().orElseGet(() -> new BrokenPromise("liveness",
                    "the forced member does not lead alone: " + world.status(id)));
        }
        Contents expected = Contents.of(whole);
        compare(id, seat.process().orElseThrow().store(), expected);
        return expected;
    }

    private static void compare(long member, MvccStore store, Contents expected) {
        Contents found = Contents.of(store);
        if (!found.equals(expected)) {
            throw new BrokenPromise("a new cluster has what it was begun from",
                    "member " + member + " has " + found + ", instead of " + expected);
        }
    }
}
