// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import io.jangada.network.SnapshotSource;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.SnapshotProgress.Step;
import io.jangada.raftnode.StateSnapshot;
import io.jangada.wal.disk.DiskFile;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A set of files that the state machine has made for other members. Transfers read these files themselves. The files are deleted once the
 * group and all transfers have released them. Thread-safe: immutable but for the count of transfers.
 */
final class OutgoingFiles implements SendableSnapshot {
    private static final Logger LOGGER = System.getLogger(Snapshots.class.getName());

    private final FileSets sets;
    private final SharedSet set;
    private final Manifest manifest;
    private final Bytes head;
    /** Null unless the files are a save. */
    private final @Nullable StoredSave save;
    private final AtomicInteger transferCount = new AtomicInteger();

    /** Takes over one use of {@code set}. {@code head} is the encoded manifest. */
    OutgoingFiles(FileSets sets, SharedSet set, Manifest manifest, Bytes head,
            @Nullable StoredSave save) {
        this.save = save;
        this.sets = sets;
        this.set = set;
        this.manifest = manifest;
        this.head = head;
    }

    /** Lets {@code state} write its files, and reads them once for their checksums. Blocks. */
    static OutgoingFiles make(FileSets sets, StateSnapshot state, Meters meters)
            throws IOException {
        Path directory = sets.newPath();
        OutgoingFiles made = null;
        try {
            sets.checkRoomForLog();
            AppliedState at = write(state, directory, meters);
            sets.checkRoomForLog();
            if (!sets.disk.listDirectories(directory).isEmpty()) {
                throw new InvalidFilesException(
                        "StateSnapshot.writeFiles must not create subdirectories, but created "
                                + sets.disk.listDirectories(directory));
            }
            Manifest manifest = describe(sets, directory, at, meters);
            made = new OutgoingFiles(sets, new SharedSet(sets, directory), manifest,
                    manifest.encode(), null);
            return made;
        } finally {
            if (made == null) {
                sets.delete(directory);
            }
        }
    }

    private static AppliedState write(StateSnapshot state, Path directory, Meters meters)
            throws IOException {
        long indexMin = state.at().index();
        Meters.Meter writing = meters.begin(Step.WRITING, indexMin);
        try (writing) {
            AppliedState at = state.writeFiles(directory);
            if (at.index() < indexMin) {
                throw new InvalidFilesException(
                        "StateSnapshot.writeFiles returned index " + at.index()
                                + ", must be at least the snapshot's index " + indexMin);
            }
            return at;
        }
    }

    private static Manifest describe(FileSets sets, Path directory, AppliedState at, Meters meters)
            throws IOException {
        List<String> names = sets.disk.list(directory);
        Manifest.checkCount(names.size());
        long[] sizes = new long[names.size()];
        for (int i = 0; i < sizes.length; i++) {
            Manifest.checkName(names.get(i));
            try (DiskFile file = sets.disk.open(directory.resolve(names.get(i)))) {
                sizes[i] = file.bytes();
            }
        }
        List<Manifest.Item> files = new ArrayList<>();
        try (Meters.Meter meter = meters.begin(Step.CHECKSUMMING, at.index(), 0,
                Arrays.stream(sizes).sum())) {
            for (int i = 0; i < sizes.length; i++) {
                CRC32C crc = sets.checksum(directory.resolve(names.get(i)), meter::add);
                files.add(new Manifest.Item(names.get(i), sizes[i], (int) crc.getValue()));
            }
        }
        return new Manifest(sets.clusterId, sets.group, at, files);
    }

    @Override
    public AppliedState at() {
        return manifest.at();
    }

    @Override
    public long bytes() {
        return Manifest.PROBE_BYTES + head.size() + manifest.fileBytes();
    }

    @Override
    public SnapshotSource open() throws IOException {
        if (!set.maybeRetain()) {
            throw new NoSuchFileException(set.directory().toString());
        }
        transferCount.incrementAndGet();
        return new Source();
    }

    Manifest manifest() {
        return manifest;
    }

    /** Whether a transfer is open. */
    boolean isBeingSent() {
        return transferCount.get() > 0;
    }

    /** Ends one use. Does not block. */
    void release() {
        set.release();
    }

    /**
     * Has one file open at a time. It verifies each file that it reads from the beginning. If the receiver finds damage in another one, the
     * next transfer starts from the beginning, and finds it here too.
     */
    private final class Source implements SnapshotSource {
        private final long firstFileStart = (long) Manifest.PROBE_BYTES + head.size();
        private final long totalBytes = bytes();
        private final CRC32C crc = new CRC32C();
        private int number;
        /** The position of the file {@link #number} in the transfer. */
        private long fileStart = firstFileStart;
        private long checkedBytes;
        private @Nullable DiskFile file;

        @Override
        public long totalBytes() {
            return totalBytes;
        }

        /** The manifest's size and its checksum, which covers the checksums of all files. */
        @Override
        public long contentId() {
            return head.asByteBuffer().getLong();
        }

        @Override
        public void read(long position, ByteBuffer target) throws IOException {
            if (position < Manifest.PROBE_BYTES) {
                throw new StreamWantedException();
            }
            long next = position;
            while (target.hasRemaining() && next < totalBytes) {
                next += next < firstFileStart
                        ? readHead((int) next - Manifest.PROBE_BYTES, target)
                        : readFile(next, target);
            }
            if (save != null && next == totalBytes) {
                save.checkComplete(save.list());
            }
        }

        private int readHead(int from, ByteBuffer target) {
            int count = Math.min(target.remaining(), head.size() - from);
            head.slice(from, from + count).copyTo(target);
            return count;
        }

        private int readFile(long position, ByteBuffer target) throws IOException {
            Manifest.Item item = seek(position);
            if (file == null) {
                file = sets.disk.open(set.directory().resolve(item.name()));
            }
            long from = position - fileStart;
            int count = (int) Math.min(target.remaining(), item.bytes() - from);
            ByteBuffer piece = target.slice(target.position(), count);
            if (file.read(piece, from) < count) {
                throw item.truncated();
            }
            target.position(target.position() + count);
            if (from == checkedBytes) {
                crc.update(piece.flip());
                checkedBytes += count;
            }
            if (checkedBytes == item.bytes()) {
                item.verify(crc);
            }
            return count;
        }

        private Manifest.Item seek(long position) {
            List<Manifest.Item> files = manifest.files();
            while (position < fileStart) {
                leaveFile();
                fileStart -= files.get(--number).ownBytes();
            }
            while (position >= fileStart + files.get(number).ownBytes()) {
                leaveFile();
                fileStart += files.get(number++).ownBytes();
            }
            return files.get(number);
        }

        private void leaveFile() {
            try {
                if (file != null) {
                    file.close();
                }
            } catch (IOException e) {
                LOGGER.log(Level.WARNING,
                        "failed to close a snapshot file after reading it, continuing", e);
            }
            file = null;
            crc.reset();
            checkedBytes = 0;
        }

        @Override
        public void close() {
            leaveFile();
            transferCount.decrementAndGet();
            release();
        }
    }
}
