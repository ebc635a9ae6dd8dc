// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.aging;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.jangada.simulation.internal.check.LogSpace;
import io.jangada.simulation.internal.hosts.Machine;
import io.jangada.simulation.internal.hosts.SimGroup;
import io.jangada.simulation.internal.kit.MemberFiles;
import io.jangada.simulation.internal.seed.Chance;
import io.jangada.wal.disk.DiskCall;
import io.jangada.wal.disk.DiskError;
import io.jangada.wal.disk.DiskFault;
import io.jangada.wal.disk.DiskFile;
import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The disk of an {@link AgingHost}. Its faults can be undone, so any write that is missing afterwards was deleted by the host. */
final class FlakyDisk {
    private static final DiskFault READ_ERROR = new DiskFault(DiskError.EIO,
            DiskFault.Done.NOTHING);

    private record Place(Path file, int offset) {}

    private final Machine machine;
    /** The text that a flipped bit has made of a command. */
    private Optional<String> garbled = Optional.empty();

    FlakyDisk(Machine machine) {
        this.machine = machine;
    }

    void failReads() {
        machine.makeFaulty(
                (call, _) -> call == DiskCall.READ ? Optional.of(READ_ERROR) : Optional.empty());
    }

    /** Flips a bit in one of the writes to {@code group} that the log has. */
    void flipBit(SimGroup group, Chance chance) throws IOException {
        String prefix = group.commandPrefix();
        List<Place> places = find(prefix);
        if (!places.isEmpty()) {
            machine.makeFaulty((_, _) -> Optional.empty());
            flip(chance.once(2) ? places.getLast() : chance.oneOf(places));
            garbled = Optional.of((char) (prefix.charAt(0) ^ 1) + prefix.substring(1));
        }
    }

    /** Ends the read errors, and restores the flipped bit if the log still has it. */
    void mend() throws IOException {
        machine.mend();
        if (garbled.isPresent()) {
            for (Place place : find(garbled.get())) {
                flip(place);
            }
        }
        garbled = Optional.empty();
    }

    private void flip(Place place) throws IOException {
        machine.disk().flipBit(place.file(), place.offset(), 0);
    }

    private List<Place> find(String text) throws IOException {
        MemoryDisk memory = machine.disk();
        List<Place> places = new ArrayList<>();
        for (Path path : memory.list(MemberFiles.LOG).stream().map(MemberFiles.LOG::resolve)
                .filter(LogSpace::isSegment).toList()) {
            try (DiskFile file = memory.open(path)) {
                byte[] bytes = new byte[(int) file.bytes()];
                file.read(ByteBuffer.wrap(bytes), 0);
                String content = new String(bytes, ISO_8859_1);
                for (int at = content.indexOf(text); at >= 0; at = content.indexOf(text, at + 1)) {
                    places.add(new Place(path, at));
                }
            }
        }
        return places;
    }
}
