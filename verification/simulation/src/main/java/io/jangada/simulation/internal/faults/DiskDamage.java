// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.faults;

import io.jangada.simulation.internal.kit.MemberFiles;
import io.jangada.simulation.internal.kit.Trace;
import io.jangada.simulation.internal.seed.Chance;
import io.jangada.wal.disk.DiskFile;
import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Damages a few sectors of the disk of a member that is down, at random places. It reads only copies of the disk, because calls to the disk
 * itself may be set to fail. For one thread.
 */
public final class DiskDamage {
    private static final Path LOG = MemberFiles.DIRECTORY.resolve("wal");
    private static final Path SNAPSHOTS = MemberFiles.DIRECTORY.resolve("snap");
    private static final String SEGMENT_SUFFIX = ".wal";
    private static final String SNAPSHOT_SUFFIX = ".snap";
    private static final int PLACES_MAX = 3;

    private final Trace trace;
    private final Chance chance;

    /** A byte of a file. */
    private record Place(Path path, long offset) {}

    /** The damage to one file, whose first {@code bytes} bytes contain data. */
    private interface Blow {
        void strike(Path path, long bytes) throws IOException;
    }

    /** Draws the places from {@code chance}, and reports them to {@code trace}. */
    public DiskDamage(Trace trace, Chance chance) {
        this.trace = trace;
        this.chance = chance;
    }

    /** Flips bits, or fills sectors with zeros. */
    void change(MemoryDisk disk) {
        strike(disk, files(disk), (path, bytes) -> {
            long offset = chance.below(bytes);
            trace.tell("damage of " + path + " at " + offset);
            if (chance.once(2)) {
                disk.flipBit(path, offset, chance.between(0, 7));
            } else {
                disk.zeroSector(path, offset);
            }
        });
    }

    /** Reverts sectors to their content before the last write. */
    void loseWrites(MemoryDisk disk) {
        strike(disk, files(disk), (path, bytes) -> {
            long offset = recent(bytes);
            trace.tell("the last write to " + path + " at " + offset + " is lost");
            disk.loseLastWrite(path, offset);
        });
    }

    /** Moves the last write of a sector to a wrong place. */
    public void misdirectWrites(MemoryDisk disk) {
        List<Path> files = files(disk);
        strike(disk, files, (path, bytes) -> {
            long offset = recent(bytes);
            Path wrong = chance.oneOf(files);
            long wrongOffset = chance.below(Math.max(1, bytes(disk, wrong)));
            trace.tell("the last write to " + path + " at " + offset + " is at " + wrongOffset
                    + " of " + wrong);
            disk.misdirectLastWrite(path, offset, wrong, wrongOffset);
        });
    }

    /** Deletes a file, or replaces it by its version on {@code older}. */
    public void loseFile(MemoryDisk disk, Optional<MemoryDisk> older) {
        List<Path> files = files(disk);
        if (files.isEmpty()) {
            return;
        }
        Path path = chance.oneOf(files);
        boolean wantsOlder = chance.once(2);
        try {
            if (wantsOlder && older.isPresent() && older.get().copy().exists(path)) {
                trace.tell(path + " is an older one again");
                disk.putBack(path, older.get());
            } else {
                trace.tell(path + " is gone");
                disk.vanish(path);
            }
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    /**
     * Makes sectors unreadable. It chooses files that the member reads at its next start, so that
     * the loss shows at once.
     */
    void breakSectors(MemoryDisk disk) {
        List<Place> places = new ArrayList<>();
        strike(disk, readAtStart(disk),
                (path, bytes) -> places.add(new Place(path, chance.below(bytes))));
        try {
            for (Place place : places) {
                trace.tell(place.path() + " cannot be read at " + place.offset());
                disk.breakSector(place.path(), place.offset());
            }
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    /** Returns the offset of the last byte in half of the calls, and a random offset otherwise. */
    private long recent(long bytes) {
        return chance.once(2) ? bytes - 1 : chance.below(bytes);
    }

    private void strike(MemoryDisk disk, List<Path> files, Blow blow) {
        try {
            for (int i = chance.between(1, PLACES_MAX); i > 0 && !files.isEmpty(); i--) {
                Path path = chance.oneOf(files);
                long bytes = written(disk, path);
                if (bytes > 0) {
                    blow.strike(path, bytes);
                }
            }
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    private static List<Path> files(MemoryDisk disk) {
        try {
            List<Path> files = new ArrayList<>();
            MemoryDisk copy = disk.copy();
            for (Path directory : List.of(LOG, SNAPSHOTS)) {
                copy.list(directory).forEach(name -> files.add(directory.resolve(name)));
            }
            return files;
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    /** Returns the log segments and the newest snapshot. */
    private static List<Path> readAtStart(MemoryDisk disk) {
        List<Path> read = new ArrayList<>();
        Path newest = null;
        for (Path path : files(disk)) {
            if (path.toString().endsWith(SEGMENT_SUFFIX)) {
                read.add(path);
            } else if (path.toString().endsWith(SNAPSHOT_SUFFIX)) {
                newest = path;
            }
        }
        if (newest != null) {
            read.add(newest);
        }
        return read;
    }

    private static long bytes(MemoryDisk disk, Path path) throws IOException {
        try (DiskFile file = disk.copy().open(path)) {
            return file.bytes();
        }
    }

    /** Returns the length of the data in the file. A pattern of 8 bytes fills the unused end of a segment, and does not count. */
    private static long written(MemoryDisk disk, Path path) throws IOException {
        try (DiskFile file = disk.copy().open(path)) {
            ByteBuffer content = ByteBuffer.allocate((int) file.bytes());
            try {
                file.read(content, 0);
            } catch (IOException _) {
                return file.bytes(); // An earlier fault has made a sector unreadable.
            }
            int end = content.capacity();
            while (end >= Long.BYTES && content.getLong(end - Long.BYTES) == content
                    .getLong(content.capacity() - Long.BYTES)) {
                end -= Long.BYTES;
            }
            return end;
        }
    }
}
