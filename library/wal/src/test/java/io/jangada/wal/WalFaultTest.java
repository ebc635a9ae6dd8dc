// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal;

import static io.jangada.wal.WalFixture.entries;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.raft.model.HardState;
import io.jangada.wal.disk.DiskCall;
import io.jangada.wal.disk.DiskError;
import io.jangada.wal.disk.DiskFault;
import io.jangada.wal.disk.DiskFaults;
import io.jangada.wal.disk.MemoryDisk;
import io.jangada.wal.disk.Tear;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each call of a scripted run fails with each error that the system has for it, after nothing, a part, or all of it is done. */
class WalFaultTest {
    private static final int ROUNDS = 12;
    private static final long SEED = 4;

    /** Waits for room as a member does, which tries again. */
    private static final class Patient extends WalScript {
        Patient() {
            super(MemoryDisk.withWindowsRules());
        }

        @Override
        void force(Wal wal) throws WalException {
            try {
                wal.force();
            } catch (WalFullException _) {
                wal.force();
            }
        }
    }

    private static List<DiskCall> calls() throws IOException {
        OneFault none = new OneFault(-1, Optional.empty());
        Patient script = new Patient();
        script.disk().faults(none);
        script.run(SEED, ROUNDS);
        return none.calls();
    }

    @Tag("slow")
    @Test
    void whateverFailsNothingIsLostOrInvented() throws IOException {
        failEachCall(DiskError.KINDS);
    }

    @Test
    @Tag("thorough")
    void whateverFailsNothingIsLostOrInventedWithAnyError() throws IOException {
        failEachCall(EnumSet.allOf(DiskError.class));
    }

    private static void failEachCall(Set<DiskError> errors) throws IOException {
        List<DiskCall> calls = calls();
        for (int at = 0; at < calls.size(); at++) {
            for (DiskError error : calls.get(at).errors()) {
                if (!errors.contains(error)) {
                    continue;
                }
                for (DiskFault.Done done : DiskFault.Done.values()) {
                    fail(at, calls.get(at), new DiskFault(error, done));
                }
            }
        }
    }

    /* As in a file with holes, or one that is copied on write. */
    @Test
    void whatIsAppendedWhileABatchWaitsForRoomComesBehindIt() throws IOException {
        MemoryDisk disk = MemoryDisk.withWindowsRules();
        try (Wal wal = WalFixture.open(disk).wal()) {
            wal.append(1, new HardState(3, 1, 0), entries(3, 1, 3, 600));
            disk.faults(noRoom(DiskFault.Done.A_PART));
            assertThatThrownBy(wal::force).isInstanceOf(WalFullException.class);
            assertThatThrownBy(() -> wal.append(1, HardState.EMPTY, entries(3, 4, 4, 600)))
                    .isInstanceOf(WalFullException.class);
            disk.faults(DiskFaults.NONE);
            wal.append(1, HardState.EMPTY, entries(3, 4, 4, 600));
            wal.force();
        }
        assertThat(WalFixture.read(disk)).singleElement()
                .satisfies(group -> assertThat(group.entries()).isEqualTo(entries(3, 1, 4, 600)));
    }

    @ParameterizedTest
    @EnumSource
    void aLogThatIsClosedWhileItWaitsForRoomOpensAgain(DiskFault.Done done) throws IOException {
        MemoryDisk disk = MemoryDisk.withWindowsRules();
        try (Wal wal = WalFixture.open(disk).wal()) {
            wal.append(1, new HardState(3, 1, 0), entries(3, 1, 1, 600));
            wal.force();
            wal.append(1, HardState.EMPTY, entries(3, 2, 3, 600));
            disk.faults(noRoom(done));
            assertThatThrownBy(wal::force).isInstanceOf(WalFullException.class);
            disk.faults(DiskFaults.NONE);
        }
        WalRecovery recovery = WalFixture.open(disk);
        recovery.wal().close();
        assertThat(recovery.groups()).singleElement().satisfies(group -> assertThat(
                group.entries()).isIn(entries(3, 1, 1, 600), entries(3, 1, 3, 600)));
    }

    private static DiskFaults noRoom(DiskFault.Done done) {
        return (call, _) -> call == DiskCall.WRITE
                ? Optional.of(new DiskFault(DiskError.ENOSPC, done))
                : Optional.empty();
    }

    /** Keeps a copy of the disk, and what was forced, after each force. */
    private static final class Remembering extends WalScript {
        private final List<MemoryDisk> copies = new ArrayList<>();
        private final List<List<WalRecovery.Group>> history = new ArrayList<>();

        Remembering() {
            super(MemoryDisk.withWindowsRules());
            history.add(List.of());
        }

        @Override
        void force(Wal wal) throws WalException {
            wal.force();
            history.add(inFlight());
            copies.add(disk().copy());
        }
    }

    @Test
    void aFileThatVanishedOrIsAnOldOneAgainIsNoticedOrLeavesWhatOnceWasForced()
            throws IOException {
        Remembering script = new Remembering();
        script.run(SEED, ROUNDS);
        for (String name : script.disk().list(WalFixture.DIRECTORY)) {
            Path path = WalFixture.DIRECTORY.resolve(name);
            MemoryDisk without = script.disk().copy();
            without.vanish(path);
            checkOpens(without, script, name + " vanished");
            for (MemoryDisk older : script.copies) {
                if (older.exists(path)) {
                    MemoryDisk mixed = script.disk().copy();
                    mixed.putBack(path, older);
                    checkOpens(mixed, script, name + " is an old one");
                }
            }
        }
    }

    private static void checkOpens(MemoryDisk disk, Remembering script, String when)
            throws IOException {
        try {
            WalRecovery recovery = WalFixture.open(disk);
            recovery.wal().close();
            assertThat(recovery.groups()).as(when).isIn(script.history);
        } catch (WalCorruptException _) {
            assertThat(disk.openFiles()).as(when).isZero();
        }
    }

    private static void fail(int at, DiskCall call, DiskFault fault) throws IOException {
        String when = "call " + at + ", " + call + ", " + fault;
        Patient script = new Patient();
        script.disk().faults(new OneFault(at, Optional.of(fault)));
        try {
            script.run(SEED, ROUNDS);
        } catch (IOException failed) {
            boolean isWhileOpening = script.forced().isEmpty();
            assertThat(fault.error().isNoRoom() && !isWhileOpening)
                    .as("%s: %s", when, failed).isFalse();
        }
        assertThat(script.disk().openFiles()).as(when).isZero();
        script.disk().faults(DiskFaults.NONE);
        if (at % 2 == 0) {
            script.disk().restart(at % 4 == 0 ? Tear.LOSE_ALL : Tear.KEEP_EVEN);
        }
        WalRecovery recovery = WalFixture.open(script.disk());
        recovery.wal().close();
        script.checkRecovered(recovery.groups(), when);
        script.run(SEED + 1, 3);
        script.checkRecovered(WalFixture.read(script.disk()), when);
    }
}
