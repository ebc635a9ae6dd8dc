// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.cluster;

import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.backend.MemoryBackend;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.internal.StoppedHost;
import io.jangada.server.internal.cluster.Origin;
import io.jangada.simulation.Scenario;
import io.jangada.simulation.internal.check.WatchedMachine;
import io.jangada.simulation.internal.kit.DurableLog;
import io.jangada.simulation.internal.kit.MemberFiles;
import io.jangada.simulation.internal.kit.RarePoints;
import io.jangada.simulation.internal.seed.Chance;
import io.jangada.simulation.internal.world.Seat;
import io.jangada.simulation.internal.world.World;
import io.jangada.wal.WalConfig;
import io.jangada.wal.disk.MemoryDisk;
import io.jangada.wal.disk.Tear;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * The directory of a member at the moment when all others are lost. Every method works on a copy.
 *
 * @param founders the initial members that it was configured with at its first start
 * @param log the log on {@code disk}
 */
public record Survivor(long id, List<Member> founders, MemoryDisk disk, MemoryBackend backend,
        Origin origin, DurableLog log) {

    private static final int CRASHES_MAX = 2;
    /** Roughly the number of disk operations that forcing a new cluster takes. */
    private static final int OPERATIONS_MAX = 30;

    /** What a crash would leave of {@code seat} now; empty if that has no log. */
    public static Optional<Survivor> of(Seat seat, Scenario scenario) {
        MemoryDisk disk = seat.disk().afterCrash();
        return MemberFiles.durable(scenario, seat.id(), disk.copy())
                .filter(log -> log.last().index() > 0)
                .map(log -> new Survivor(seat.id(), seat.founders(), disk,
                        seat.backend().afterCrash(), seat.origin(), log));
    }

    /**
     * The state that the member last made durable. A backup from that time has the same contents.
     */
    MvccStore durableState() {
        return MvccStore.open(backend.afterCrash());
    }

    /**
     * The state that {@code snapshot save --data-dir} writes. Checks that the state includes the
     * whole log.
     */
    MvccStore wholeState(RarePoints marks) throws IOException {
        MvccStore store = durableState();
        WholeLog check = new WholeLog(log);
        long uncommittedCount = MemberFiles.stopped(id, disk.copy())
                .applyWholeLog(MemberFiles.GROUP,
                        new WatchedMachine(id, MemberFiles.applier(store, founders), check,
                                WatchedMachine.Habits.NONE))
                .uncommittedCount();
        check.end(id);
        if (uncommittedCount > 0) {
            marks.see(RarePoints.Point.SURVIVOR_WITH_UNCOMMITTED_ENTRIES);
        }
        return store;
    }

    /**
     * Puts this directory into {@code seat}, as {@code --force-new-cluster} leaves it. The machine
     * may crash during the operation, which then starts over.
     */
    void force(Seat seat, World world, Chance chance) throws IOException {
        WalConfig wal = MemberFiles.wal(world.scenario());
        MemoryDisk forced = disk.copy();
        MemoryBackend state = backend.afterCrash();
        for (int crashes = chance.between(0, CRASHES_MAX); crashes > 0; crashes--) {
            forced.crashAt(forced.operations() + chance.between(1, OPERATIONS_MAX));
            try {
                force(forced, state, wal);
                forced.crash();
            } catch (IOException failed) {
                if (!forced.isCrashed()) {
                    throw failed;
                }
                world.marks().see(RarePoints.Point.CRASH_WHILE_FORCING);
            }
            forced.restart(Tear.random(chance.generator()));
            state = state.afterCrash();
        }
        force(forced, state, wal);
        seat.founders(founders);
        seat.insert(forced, state, origin.forced(chance.below(Long.MAX_VALUE)));
    }

    private void force(MemoryDisk forced, MemoryBackend state, WalConfig wal) throws IOException {
        StoppedHost host = MemberFiles.stopped(id, forced);
        long _ = host.makeSoleVoter(wal, MemberFiles.GROUP,
                MemberFiles.applier(MvccStore.open(state), founders), () -> {});
    }
}
