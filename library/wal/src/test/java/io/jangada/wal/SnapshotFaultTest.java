// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import io.jangada.wal.disk.DiskCall;
import io.jangada.wal.disk.DiskError;
import io.jangada.wal.disk.DiskFault;
import io.jangada.wal.disk.DiskFaults;
import io.jangada.wal.disk.MemoryDisk;
import io.jangada.wal.disk.Tear;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each call of a store of snapshots fails with each error that the system has for it, as in {@link WalFaultTest}. */
class SnapshotFaultTest {
    private static final Path DIRECTORY = Path.of("snap");
    private static final WalIdentity IDENTITY = new WalIdentity(7, 1);
    private static final ConfState MEMBERS = ConfState.ofVoters(List.of(1L, 2L));
    private static final int STATE_BYTES = 70_000;

    /** Makes and receives snapshots in turns, and holds on to nothing. */
    private static final class Script {
        private final MemoryDisk disk = new MemoryDisk();
        private long committed;
        private long inFlight;

        void run(int count) throws IOException {
            try (SnapshotStore store = open(disk)) {
                for (int i = 0; i < count; i++) {
                    inFlight = committed + 1;
                    make(store, id(inFlight));
                    committed = inFlight;
                    inFlight++;
                    store.release(receive(store, id(inFlight)));
                    committed = inFlight;
                    assertThat(store.newest(1)).get()
                            .satisfies(file -> assertThat(file.id()).isEqualTo(id(committed)));
                    store.deleteBefore(1, committed);
                }
            }
        }

        /** Another member makes and sends it; the transfer breaks once. */
        private static SnapshotFile receive(SnapshotStore store, EntryId id) throws IOException {
            ByteBuffer part = ByteBuffer.allocate(66_000);
            try (SnapshotFile.Raw raw = make(open(new MemoryDisk()), id).raw();
                    SnapshotReceiver receiver = store.receive(1, id)) {
                raw.read(0, part);
                receiver.write(part.flip());
                receiver.suspend();
                receiver.resume();
                while (raw.read(receiver.bytes(), part.clear()) > 0) {
                    receiver.write(part.flip());
                }
                return receiver.commit();
            }
        }
    }

    private static SnapshotFile make(SnapshotStore store, EntryId id) throws IOException {
        try (SnapshotWriter out = store.begin(1, id, MEMBERS, 0)) {
            out.write(state(id.index()));
            return out.commit();
        }
    }

    private static SnapshotStore open(MemoryDisk disk) throws IOException {
        return SnapshotStore.open(disk, DIRECTORY, IDENTITY, 1);
    }

    private static EntryId id(long index) {
        return new EntryId(2, index);
    }

    private static byte[] state(long index) {
        byte[] state = new byte[STATE_BYTES];
        for (int i = 0; i < state.length; i++) {
            state[i] = (byte) (i * 7L + index);
        }
        return state;
    }

    @Tag("slow")
    @Test
    void whateverFailsTheNewestSnapshotStaysWhole() throws IOException {
        failEachCall(DiskError.KINDS);
    }

    @Test
    @Tag("thorough")
    void whateverFailsTheNewestSnapshotStaysWholeWithAnyError() throws IOException {
        failEachCall(EnumSet.allOf(DiskError.class));
    }

    private static void failEachCall(Set<DiskError> errors) throws IOException {
        Script whole = new Script();
        List<DiskCall> calls = new ArrayList<>();
        whole.disk.faults((call, _) -> {
            calls.add(call);
            return Optional.empty();
        });
        whole.run(1);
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

    private static void fail(int at, DiskCall failing, DiskFault fault) throws IOException {
        String when = "call " + at + ", " + failing + ", " + fault;
        Script script = new Script();
        int[] seen = {0};
        script.disk.faults((_, _) -> seen[0]++ == at ? Optional.of(fault) : Optional.empty());
        try {
            script.run(1);
        } catch (IOException _) {
            assertThat(script.inFlight).as(when).isLessThanOrEqualTo(2);
        }
        assertThat(script.disk.openFiles()).as(when).isZero();
        script.disk.faults(DiskFaults.NONE);
        if (at % 2 == 0) {
            script.disk.restart(at % 4 == 0 ? Tear.LOSE_ALL : Tear.KEEP_EVEN);
        }
        try (SnapshotStore store = open(script.disk)) {
            assertThat(store.newest(1).map(file -> file.id().index()).orElse(0L)).as(when)
                    .isIn(script.committed, script.inFlight);
            assertThat(store.broken()).as(when).isEmpty();
        }
        assertThat(script.disk.list(DIRECTORY)).as(when).noneMatch(name -> name.endsWith(".tmp"));
        script.run(1);
    }

    @Test
    void aLargeFileIsForcedOnItsWayAndNeverAgainAfterAFailure() throws IOException {
        MemoryDisk disk = new MemoryDisk();
        disk.createDirectories(DIRECTORY);
        var file = new SnapshotTemporary(disk, DIRECTORY.resolve("large.tmp"), () -> {});
        disk.faults((call, _) -> call == DiskCall.FORCE
                ? Optional.of(new DiskFault(DiskError.EIO, DiskFault.Done.NOTHING))
                : Optional.empty());
        file.append(ByteBuffer.allocate(SnapshotTemporary.FORCE_BYTES - 1));
        assertThatThrownBy(() -> file.append(ByteBuffer.allocate(1)))
                .isInstanceOf(IOException.class);
        disk.faults(DiskFaults.NONE);
        assertThatThrownBy(file::suspend).hasMessageContaining("earlier fsync");
        assertThatThrownBy(() -> file.commitAs(DIRECTORY.resolve("large")))
                .hasMessageContaining("earlier fsync");
        file.abort();
        assertThat(disk.list(DIRECTORY)).isEmpty();
    }

    @Test
    void anOlderFileThatCannotBeDeletedDoesNotUndoTheNewOne() throws IOException {
        MemoryDisk disk = new MemoryDisk();
        try (SnapshotStore store = open(disk)) {
            make(store, id(1));
            disk.faults((call, path) -> call == DiskCall.DELETE && path.toString().endsWith(".snap")
                    ? Optional.of(new DiskFault(DiskError.EACCES, DiskFault.Done.NOTHING))
                    : Optional.empty());
            assertThat(make(store, id(2)).id()).isEqualTo(id(2));
            assertThat(disk.list(DIRECTORY)).hasSize(2);
        }
    }
}
