// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.state.ReceivedSnapshot;
import io.jangada.wal.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** Receives a set of files. It writes each byte once, into the file that the state machine will get, and reads nothing back. */
final class FilesReceiver implements Receiver {
    /** One force of a whole large file could take so long that the sender gives up. */
    private static final long UNFORCED_BYTES_MAX = 32 << 20;

    private final FileSets sets;
    private final AppliedState offered;
    private final long totalBytes;
    private final Path directory;
    private final CRC32C crc = new CRC32C();
    /** Collects the manifest's size, and then the whole manifest. */
    private byte[] head = new byte[Integer.BYTES];
    private @Nullable Manifest manifest;
    private long position = Manifest.PROBE_BYTES;
    private int completeCount;
    private @Nullable DiskFile file;
    private long filePosition;
    private long unforcedBytes;
    /** Whether a write has failed, so that the content of the files is unknown. */
    private boolean isSpoiled;

    FilesReceiver(FileSets sets, AppliedState offered, long totalBytes) throws IOException {
        this.sets = sets;
        this.offered = offered;
        this.totalBytes = totalBytes;
        directory = sets.newPath();
        sets.disk.createDirectories(directory);
    }

    @Override
    public long bytes() {
        return position;
    }

    @Override
    public void write(ByteBuffer part) throws IOException {
        if (part.remaining() > totalBytes - position) {
            throw new InvalidFilesException(
                    "the received snapshot is rejected, because it is longer than the announced "
                            + totalBytes + " bytes");
        }
        isSpoiled = true;
        while (manifest == null && part.hasRemaining()) {
            collectManifest(part);
        }
        List<Manifest.Item> files = manifest == null ? List.of() : manifest.files();
        while (completeCount < files.size() && fill(files.get(completeCount), part)) {
            completeCount++;
        }
        isSpoiled = false;
    }

    /** Empty until the manifest has arrived. */
    Optional<Manifest> manifest() {
        return Optional.ofNullable(manifest);
    }

    private void collectManifest(ByteBuffer part) throws IOException {
        int filled = (int) position - Manifest.PROBE_BYTES;
        int count = Math.min(part.remaining(), head.length - filled);
        part.get(head, filled, count);
        position += count;
        if (filled + count < head.length) {
            return;
        }
        if (head.length == Integer.BYTES) {
            head = Arrays.copyOf(head, Manifest.checkSize(ByteBuffer.wrap(head).getInt()));
            return;
        }
        Manifest sent = Manifest.decode(head, sets.saves != null);
        long sentBytes = position + sent.fileBytes();
        if (!sets.isOwn(sent) || !sent.at().equals(offered) || sentBytes != totalBytes) {
            throw new InvalidFilesException(
                    "the received snapshot is rejected: its manifest has cluster %x, group %d, %s and %d bytes"
                            .formatted(sent.clusterId(), sent.group(), sent.at(), sentBytes)
                            + ", but the sender announced cluster %x, group %d, %s and %d bytes"
                                    .formatted(sets.clusterId, sets.group, offered, totalBytes));
        }
        manifest = sent;
    }

    /** Writes the bytes of {@code part} that belong to {@code item}. Returns whether that file is complete. */
    private boolean fill(Manifest.Item item, ByteBuffer part) throws IOException {
        if (item.isDirectory()) {
            sets.disk.createDirectories(directory.resolve(item.name()));
            return true;
        }
        if (item.isLink()) {
            sets.disk.link(directory.resolve(item.original()), directory.resolve(item.name()));
            return true;
        }
        int count = (int) Math.min(part.remaining(), item.bytes() - filePosition);
        if (count == 0 && item.bytes() > 0) {
            return false;
        }
        if (file == null) {
            Path path = directory.resolve(item.name());
            file = filePosition == 0 ? sets.disk.create(path) : sets.disk.open(path);
        }
        ByteBuffer piece = part.slice(part.position(), count);
        part.position(part.position() + count);
        crc.update(piece.duplicate());
        file.write(piece, filePosition);
        position += count;
        filePosition += count;
        unforcedBytes += count;
        if (filePosition < item.bytes()) {
            if (unforcedBytes >= UNFORCED_BYTES_MAX) {
                forceAndClose();
            }
            return false;
        }
        item.verify(crc);
        forceAndClose();
        crc.reset();
        filePosition = 0;
        return true;
    }

    /* The system may not report an error of these writes to a later force, once the file was closed. */
    private void forceAndClose() throws IOException {
        if (file != null) {
            try (DiskFile written = file) {
                file = null;
                unforcedBytes = 0;
                written.force();
            }
        }
    }

    @Override
    public void suspend() throws IOException {
        if (isSpoiled) {
            throw new IOException(
                    "the snapshot transfer failed: an earlier chunk of the snapshot was invalid, or could not be written");
        }
        forceAndClose();
    }

    /** The next write opens the file again. */
    @Override
    public void resume() {}

    @Override
    public ReceivedSnapshot commit() throws IOException {
        if (manifest == null || completeCount < manifest.files().size()) {
            throw new InvalidFilesException(
                    "the received snapshot is incomplete after " + position + " of " + totalBytes
                            + " bytes");
        }
        return sets.commit(directory, manifest);
    }

    @Override
    public void abort() throws IOException {
        if (file != null) {
            file.close();
            file = null;
        }
        sets.delete(directory);
    }
}
