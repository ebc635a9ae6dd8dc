// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal;

import io.jangada.raft.model.EntryId;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A snapshot file that arrives from another member in pieces. It verifies each chunk on arrival,
 * and the whole file before anybody can use it. If the transfer breaks, the receiver can be
 * suspended, and resumed after the last verified chunk. Closing it deletes a file that is not
 * committed. For one thread at a time.
 */
public final class SnapshotReceiver implements AutoCloseable {
    private final SnapshotStore store;
    private final SnapshotTemporary temporary;
    private final long group;
    private final EntryId id;
    private final SnapshotScan scan;

    SnapshotReceiver(SnapshotStore store, SnapshotTemporary temporary, long group, EntryId id) {
        this.store = store;
        this.temporary = temporary;
        this.group = group;
        this.id = id;
        this.scan = new SnapshotScan(temporary.path());
    }

    /** The number of received bytes, which is the position of the next ones. */
    public long bytes() {
        return temporary.bytes();
    }

    /**
     * Appends the remaining bytes of {@code source}.
     *
     * @throws SnapshotDamagedException if a chunk that ends in these bytes is damaged; the
     *     chunks before it stay valid
     */
    public void write(ByteBuffer source) throws IOException {
        ByteBuffer written = source.duplicate();
        temporary.append(source);
        scan.accept(written);
    }

    /** Closes the file without deleting it, because the transfer has broken. */
    public void suspend() throws IOException {
        temporary.suspend();
    }

    /** Continues after {@link #suspend}, at the end of the verified chunks: see {@link #bytes}. */
    public void resume() throws IOException {
        scan.rewind();
        temporary.resume(scan.verifiedBytes());
    }

    /**
     * Verifies the whole file, makes it durable and gives it its name. The store then
     * {@linkplain SnapshotStore#hold holds} it. Release it even if the core ignores the snapshot;
     * otherwise the store never deletes it.
     *
     * @throws SnapshotDamagedException if the file is damaged, incomplete, or not the announced
     *     snapshot; it is deleted then
     * @throws WalIdentityException if it belongs to another cluster; it is deleted then
     */
    public SnapshotFile commit() throws IOException {
        temporary.checkOpen();
        boolean good = false;
        try {
            SnapshotInput.Verified whole = SnapshotInput.verify(temporary.file(),
                    temporary.path());
            SnapshotHeader header = whole.header();
            store.checkOwner(header, temporary.path());
            if (header.group() != group || !header.id().equals(id)) {
                throw new SnapshotDamagedException(temporary.path(), 0,
                        "the file holds the state of group " + header.group() + " at entry "
                                + header.id()
                                + ", but group " + group + " at entry " + id + " was expected");
            }
            SnapshotFile file = store.commitReceived(temporary, header, whole.contentId());
            good = true;
            return file;
        } finally {
            if (!good) {
                temporary.abort();
            }
        }
    }

    /** Deletes the received file. Does nothing after commit or abort. */
    public void abort() throws IOException {
        temporary.abort();
    }

    @Override
    public void close() throws IOException {
        abort();
    }
}
