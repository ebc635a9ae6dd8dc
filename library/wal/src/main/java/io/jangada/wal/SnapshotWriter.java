// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal;

import io.jangada.wal.disk.DiskFullException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Objects;

/**
 * An unfinished snapshot file. Write the state to this stream, and then call {@link #commit} or
 * {@link #abort}. The file is invisible until the commit. Closing deletes a file that is not
 * committed. Writing throws a {@link DiskFullException} if there is no room, and an
 * {@link InterruptedIOException} after the store is closed. For one thread.
 */
public final class SnapshotWriter extends OutputStream {
    private final SnapshotStore store;
    private final SnapshotTemporary temporary;
    private final SnapshotHeader header;
    private final int headerChecksum;
    private final long reserveBytes;
    private final ByteBuffer chunk = ByteBuffer
            .allocate(SnapshotChunks.HEAD_BYTES + SnapshotChunks.CHUNK_BYTES)
            .position(SnapshotChunks.HEAD_BYTES);
    private final SnapshotContent content = new SnapshotContent();
    private long chunks;
    private long dataBytes;

    SnapshotWriter(SnapshotStore store, SnapshotTemporary temporary, SnapshotHeader header,
            long reserveBytes)
            throws IOException {
        this.store = store;
        this.temporary = temporary;
        this.header = header;
        this.reserveBytes = reserveBytes;
        ByteBuffer encoded = header.encode();
        headerChecksum = SnapshotHeader.checksum(encoded);
        content.header(headerChecksum);
        temporary.append(encoded);
    }

    @Override
    public void write(int value) throws IOException {
        chunk.put((byte) value);
        if (!chunk.hasRemaining()) {
            endChunk();
        }
    }

    @Override
    public void write(byte[] source, int from, int count) throws IOException {
        Objects.checkFromIndexSize(from, count, source.length);
        write(ByteBuffer.wrap(source, from, count));
    }

    /** Writes the remaining bytes of {@code source}. */
    public void write(ByteBuffer source) throws IOException {
        while (source.hasRemaining()) {
            int count = Math.min(source.remaining(), chunk.remaining());
            chunk.put(source.slice(source.position(), count));
            source.position(source.position() + count);
            if (!chunk.hasRemaining()) {
                endChunk();
            }
        }
    }

    /**
     * Makes the file durable and gives it its name. Deletes older files that the store does not
     * retain. If a snapshot of the same entry is open and the file system cannot replace it, as on Windows, this returns that snapshot.
     *
     * @throws IllegalStateException after commit or abort
     */
    public SnapshotFile commit() throws IOException {
        if (chunk.position() > SnapshotChunks.HEAD_BYTES) {
            endChunk();
        }
        temporary.append(SnapshotChunks.trailer(headerChecksum, chunks, dataBytes));
        return store.commit(temporary, header, content.id());
    }

    /** Deletes the file. Does nothing after commit or abort. */
    public void abort() throws IOException {
        temporary.abort();
    }

    @Override
    public void close() throws IOException {
        abort();
    }

    private void endChunk() throws IOException {
        store.checkOpen();
        if (reserveBytes > 0 && store.freeBytes() < reserveBytes) {
            throw new DiskFullException("not enough free space to continue the snapshot after "
                    + dataBytes + " bytes: " + reserveBytes + " bytes must stay free for the log");
        }
        int size = chunk.position() - SnapshotChunks.HEAD_BYTES;
        ByteBuffer data = chunk.duplicate().flip().position(SnapshotChunks.HEAD_BYTES);
        int checksum = SnapshotChunks.checksum(headerChecksum, chunks, size, data);
        chunk.putInt(0, size).putInt(Integer.BYTES, checksum);
        content.chunk(checksum);
        temporary.append(chunk.flip());
        chunk.clear().position(SnapshotChunks.HEAD_BYTES);
        chunks++;
        dataBytes += size;
    }
}
