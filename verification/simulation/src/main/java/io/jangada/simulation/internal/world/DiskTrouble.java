// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.world;

import io.jangada.simulation.internal.kit.Trace;
import io.jangada.simulation.internal.seed.Chance;
import io.jangada.wal.disk.DiskCall;
import io.jangada.wal.disk.DiskError;
import io.jangada.wal.disk.DiskFault;
import io.jangada.wal.disk.DiskFaults;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Makes random calls to one member's disk fail, or makes the disk seem full. For one thread. */
public final class DiskTrouble implements DiskFaults {
    private static final int CALM_MAX = 40;
    private static final int FAILURES_MAX = 3;

    private final Trace trace;
    private final Chance chance;
    private final long member;
    private int calm;
    private int failures;
    private Room room = Room.FOR_ALL;

    /** The operations for which the disk has room. */
    private enum Room {
        FOR_ALL, NOT_FOR_FILES, NOT_FOR_CHANGES
    }

    /** Creates the faults for the disk of {@code member}. */
    DiskTrouble(Trace trace, long seed, long member) {
        this.trace = trace;
        this.member = member;
        chance = Chance.of(seed, "disk-" + member);
    }

    /** Lets a random number of calls succeed, and then makes one to three calls of any kind fail. */
    public void fail() {
        calm = chance.between(0, CALM_MAX);
        failures = chance.between(1, FAILURES_MAX);
    }

    /** Fills the disk. It then refuses either new files only, or every change, as a full copy-on-write file system does. */
    public void fill() {
        room = chance.once(2) ? Room.NOT_FOR_FILES : Room.NOT_FOR_CHANGES;
    }

    public void makeRoom() {
        room = Room.FOR_ALL;
    }

    public void end() {
        makeRoom();
        failures = 0;
    }

    @Override
    public Optional<DiskFault> at(DiskCall call, Path path) {
        boolean isFull = call.errors().contains(DiskError.ENOSPC) && switch (room) {
            case FOR_ALL -> false;
            case NOT_FOR_FILES -> call == DiskCall.CREATE;
            case NOT_FOR_CHANGES -> true;
        };
        if (isFull) {
            return Optional.of(new DiskFault(DiskError.ENOSPC, done()));
        }
        if (failures == 0 || call.errors().isEmpty() || calm-- > 0) {
            return Optional.empty();
        }
        failures--;
        DiskFault fault = new DiskFault(chance.oneOf(List.copyOf(call.errors())), done());
        trace.tell("disk of member " + member + ": " + call + " of " + path + " fails, " + fault);
        return Optional.of(fault);
    }

    private DiskFault.Done done() {
        return chance.oneOf(List.of(DiskFault.Done.values()));
    }
}
