// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.world;

import io.jangada.raftnode.NewerVersionException;
import io.jangada.server.StartException;
import io.jangada.server.config.ConfigException;
import io.jangada.server.internal.text.StartErrors;
import io.jangada.simulation.internal.check.Invariants;
import io.jangada.simulation.internal.kit.MemberFiles;
import io.jangada.simulation.internal.kit.MemberLoops;
import io.jangada.simulation.internal.kit.RarePoints;
import io.jangada.simulation.internal.seed.Chance;
import io.jangada.wal.disk.DiskCrashedException;
import io.jangada.wal.disk.Tear;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Starts the servers of a {@link World}, and restarts those that fail, like a service manager. A failure that no fault explains is a violation. */
final class Supervisor {
    private static final String DAMAGED_SUFFIX = ".damaged";

    private final World world;
    private final Chance chance;
    private final SplittableRandom identities;
    private boolean isStarting;

    Supervisor(World world) {
        this.world = world;
        chance = Chance.of(world.scenario().seed(), "restarts");
        identities = Chance.of(world.scenario().seed(), "identities").generator();
    }

    /** Whether a process is starting. No time may pass then, because other tasks would take its machine for one without a process. */
    boolean isStarting() {
        return isStarting;
    }

    void start(Seat seat) {
        if (seat.isRetired() || seat.process().isPresent()) {
            return;
        }
        world.powerOn(seat, identities.nextLong());
        checkDisk(seat);
        MemberLoops loops = new MemberLoops(world.loops(), Long.toString(seat.id()), seat.rate());
        isStarting = true;
        try {
            started(seat, new ServerProcess(world, seat, loops, identities.split(),
                    why -> failed(seat, why)));
        } catch (StartException | ConfigException | IOException why) {
            loops.end();
            world.wires().ended(seat.id(), !seat.disk().isCrashed());
            fall(seat);
            refused(seat, why);
            world.later(Duration.ofMillis(chance.between(100, 1_000)), () -> start(seat));
        } finally {
            isStarting = false;
        }
    }

    private void checkDisk(Seat seat) {
        Invariants invariants = world.invariants();
        MemberFiles.durable(world.scenario(), seat.id(), seat.disk().copy()).ifPresentOrElse(
                found -> invariants.recovered(seat.id(), found),
                () -> invariants.unreadable(seat.id()));
        invariants.keep(() -> seat.quietGroup().check(seat.disk().copy()));
        world.shards().on(seat.id()).forEach(shard -> shard.checkDisk(seat));
        invariants.began(seat.id(), seat.rate());
    }

    private void started(Seat seat, ServerProcess process) throws IOException {
        seat.process(process);
        tell(seat, "starts");
        if (seat.disk().list(MemberFiles.LOG).stream()
                .anyMatch(name -> name.endsWith(DAMAGED_SUFFIX))) {
            world.marks().see(RarePoints.Point.LOG_SET_ASIDE);
        }
        var _ = process.stopped()
                .whenComplete((_, failure) -> exited(seat, process, failure));
    }

    private void refused(Seat seat, Exception why) {
        tell(seat, "does not start: " + why.getMessage());
        if (StartErrors.removedLine(seat.id()).equals(why.getMessage())) {
            seat.retire();
        } else if (hasCause(why, DiskCrashedException.class)) {
            world.marks().see(RarePoints.Point.CRASH_WHILE_STARTING);
        } else if (hasCause(why, NewerVersionException.class)) {
            upgradeAgain(seat, why);
        } else if (hasCause(why, IOException.class)) {
            world.marks().see(RarePoints.Point.START_REFUSED);
            if (world.isRecovering(seat)) {
                world.replaceDisk(seat);
            }
        } else {
            throw world.invariants().unexpected(seat.id(), why);
        }
    }

    private void failed(Seat seat, Throwable why) {
        if (hasCause(why, NewerVersionException.class)) {
            upgradeAgain(seat, why);
        } else if (hasCause(why, DiskCrashedException.class)) {
            world.marks().see(RarePoints.Point.CRASH_IN_A_WRITE);
        } else if (hasCause(why, IOException.class)) {
            world.marks().see(RarePoints.Point.DISK_ENDS_A_MEMBER);
        } else if (LateFounders.wasRemoved(seat.id(), why,
                world.processes().stream().map(other -> other.node().status()))) {
            tell(seat, "begins too late: it was removed");
            seat.retire();
        } else {
            throw world.invariants().unexpected(seat.id(), why);
        }
    }

    private void exited(Seat seat, ServerProcess process, @Nullable Throwable failure) {
        if (failure == null) {
            tell(seat, "is gone for good");
            seat.retire();
        } else {
            process.report(failure);
        }
        restart(seat);
    }

    /** Ends the process and its machine, and starts them again later. */
    void restart(Seat seat) {
        fall(seat);
        world.later(Duration.ofMillis(chance.between(1, 2_000)), () -> start(seat));
    }

    private void fall(Seat seat) {
        world.end(seat);
        seat.disk().restart(Tear.random(identities.split()));
    }

    /**
     * Upgrades a member whose program is too old for the cluster's version. That failure is a violation unless the member has
     * gone back to an older program, or has never served (ADR 13).
     */
    private void upgradeAgain(Seat seat, Throwable newer) {
        if (!seat.wentBack() && world.memory().isPublished(seat.id())) {
            throw world.invariants().unexpected(seat.id(), newer);
        }
        tell(seat, "went back too late: " + newer.getMessage());
        world.marks().see(RarePoints.Point.WENT_BACK_TOO_LATE);
        seat.upgrade();
    }

    private static boolean hasCause(Throwable failure, Class<? extends Throwable> type) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .anyMatch(type::isInstance);
    }

    private void tell(Seat seat, String what) {
        world.trace().tell("member " + seat.id() + " " + what);
    }
}
