// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal.disk;

import static io.jangada.wal.disk.MemoryDisk.SECTOR_BYTES;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * An open file of a {@link MemoryDisk}. It decides how much of a failing write or force takes effect. Thread-safe: each method holds the
 * disk's monitor.
 */
final class MemoryFile implements DiskFile {
    private final MemoryDisk disk;
    private final MemoryMachine machine;
    private final MemoryCalls calls;
    private final Path path;
    private final MemoryNode node;
    private final MemoryMachine.Run openedIn;
    private boolean closed;

    /** Opens {@code node}. The caller holds the disk's monitor. */
    MemoryFile(MemoryDisk disk, MemoryMachine machine, MemoryCalls calls, Path path,
            MemoryNode node) {
        this.disk = disk;
        this.machine = machine;
        this.calls = calls;
        this.path = path;
        this.node = node;
        this.openedIn = machine.run();
        openedIn.openFiles.add(node);
    }

    @Override
    public long bytes() throws IOException {
        return calls.call(DiskCall.SIZE, path, () -> {
            checkOpen();
            return node.bytes();
        });
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
        return calls.call(DiskCall.READ, path, () -> {
            checkOpen();
            if (calls.takeFailure(DiskCall.READ)) {
                throw new IOException("read failed: " + path);
            }
            checkSectors(node.isReadable(position, target.remaining()), "read", position);
            return node.read(target, position);
        });
    }

    @Override
    public void write(ByteBuffer source, long position) throws IOException {
        Optional<DiskFault> fault = calls.fault(DiskCall.WRITE, path);
        synchronized (disk) {
            checkOpen();
            reserve(position + source.remaining());
            checkSectors(node.isWritable(position, source.remaining()), "write", position);
            DiskFault.Done done = fault.map(DiskFault::done).orElse(DiskFault.Done.ALL);
            if (calls.takeFailure(DiskCall.WRITE)) {
                done = DiskFault.Done.A_PART;
                fault = Optional.of(new DiskFault(DiskError.EIO, done));
            }
            if (done == DiskFault.Done.A_PART) {
                source.limit(source.position() + halfToSector(source.remaining(), position));
            }
            if (done != DiskFault.Done.NOTHING) {
                node.write(source, position);
            }
            machine.countOperation();
            fail(DiskCall.WRITE, fault);
        }
    }

    @Override
    public void preallocate(long bytes) throws IOException {
        Optional<DiskFault> fault = calls.fault(DiskCall.PREALLOCATE, path);
        synchronized (disk) {
            checkOpen();
            reserve(bytes);
            switch (fault.map(DiskFault::done).orElse(DiskFault.Done.ALL)) {
                case NOTHING -> {
                }
                case A_PART -> node.grow(bytes / 2);
                case ALL -> node.grow(bytes);
            }
            machine.countOperation();
            fail(DiskCall.PREALLOCATE, fault);
        }
    }

    @Override
    public void force() throws IOException {
        Optional<DiskFault> fault = calls.fault(DiskCall.FORCE, path);
        synchronized (disk) {
            checkOpen();
            machine.countOperation();
            if (calls.takeFailure(DiskCall.FORCE)) {
                fault = Optional.of(new DiskFault(DiskError.EIO, DiskFault.Done.NOTHING));
            }
            switch (fault.map(DiskFault::done).orElse(DiskFault.Done.ALL)) {
                case NOTHING -> node.forget();
                case A_PART -> node.forceEveryOther();
                case ALL -> node.force();
            }
            fail(DiskCall.FORCE, fault);
        }
    }

    @Override
    public void close() {
        calls.fault(DiskCall.CLOSE, path); // A close may hang, but does not fail.
        synchronized (disk) {
            if (!closed) {
                openedIn.openFiles.remove(node);
            }
            closed = true;
        }
    }

    private void fail(DiskCall call, Optional<DiskFault> fault) throws IOException {
        if (fault.isPresent()) {
            throw fault.get().error().exception(call, path);
        }
    }

    /** About half of the bytes, up to the end of a sector. */
    private static int halfToSector(int count, long position) {
        long end = (position + count / 2) / SECTOR_BYTES * SECTOR_BYTES;
        return (int) Math.max(0, end - position);
    }

    private void checkSectors(boolean good, String attempt, long position)
            throws IOException {
        if (!good) {
            throw new IOException(attempt + " failed: " + path
                    + " has a simulated bad sector at or after byte " + position);
        }
    }

    private void reserve(long end) throws DiskFullException {
        if (end > node.bytes() && !disk.hasRoomFor(end - node.bytes())) {
            throw new DiskFullException("write to " + path + ": the disk is full");
        }
    }

    private void checkOpen() throws IOException {
        machine.checkUp();
        if (closed || openedIn != machine.run()) {
            throw new ClosedChannelException();
        }
    }
}
