// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal.disk;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/**
 * A disk in memory that can fail, for tests and the simulator. The machine can crash at a given
 * operation; a {@link Tear} then decides which unforced sectors are lost. Any call can fail by
 * {@link DiskFaults}. The disk can be full, bits can flip, sectors can be lost or written to the
 * wrong place, and files can vanish or return to an old state. The same calls lead to the same
 * bytes.
 *
 * <p>A write within one sector of 512 bytes is atomic. Changes of names keep their order: a crash
 * undoes the latest ones that {@link #syncDirectory} did not confirm. After a failed force, the
 * changed sectors stay readable, but no later force makes them durable, as on Linux.
 *
 * <p>A call fails with the same type of exception as on a {@link FileDisk}. But you need not create a directory before its files.
 *
 * <p>Thread-safe: every method holds the disk's monitor, because the loops of a member may have
 * their own threads in a test.
 */
public final class MemoryDisk implements Disk {
    /** The unit that a write changes atomically. */
    public static final int SECTOR_BYTES = 512;

    private final MemoryNames names;
    private final boolean hasWindowsRules;
    private final MemoryMachine machine = new MemoryMachine();
    private final MemoryCalls calls = new MemoryCalls(this, machine);
    private long capacityBytes = Long.MAX_VALUE;

    /** An empty disk of unlimited size. */
    public MemoryDisk() {
        this(new MemoryNames(), false);
    }

    private MemoryDisk(MemoryNames names, boolean hasWindowsRules) {
        this.names = names;
        this.hasWindowsRules = hasWindowsRules;
    }

    /**
     * An empty disk on which a rename cannot replace an open file or a directory, as on Windows and SMB shares. Such a rename throws an
     * {@link AccessDeniedException}. Copies of the disk have the same rules.
     */
    public static MemoryDisk withWindowsRules() {
        return new MemoryDisk(new MemoryNames(), true);
    }

    /** The number of operations that have changed or forced data, or tried to. */
    public synchronized long operations() {
        return machine.operations();
    }

    /**
     * Crashes the machine during the {@code operation}th operation, counted from 1 as in
     * {@link #operations}. A write is then incomplete, or a force does not return.
     */
    public synchronized void crashAt(long operation) {
        machine.crashAt(operation);
    }

    /** Crashes the machine now. Every operation fails until {@link #restart}. */
    public synchronized void crash() {
        machine.crash();
    }

    /** Whether the machine has crashed and was not restarted. */
    public synchronized boolean isCrashed() {
        return machine.isCrashed();
    }

    /**
     * Restarts the machine. If it has not crashed yet, it crashes now. Files have their forced
     * content and the changes that {@code tear} keeps. Locks are released, and files that were open
     * stay unusable.
     */
    public synchronized void restart(Tear tear) {
        names.crash(tear);
        restartProcess();
    }

    /**
     * Restarts the process while the machine continues. Written data without a force stays
     * readable, and is still not durable. Locks are released, and files that were open stay
     * unusable.
     */
    public synchronized void restartProcess() {
        machine.restart();
        calls.dropFailures();
    }

    /**
     * Makes the next {@code count} reads of any file fail. No data is lost, and later reads succeed.
     */
    public synchronized void failReads(int count) {
        calls.failNext(DiskCall.READ, count);
    }

    /**
     * Makes the next {@code count} writes fail. About the first half of their sectors is written.
     */
    public synchronized void failWrites(int count) {
        calls.failNext(DiskCall.WRITE, count);
    }

    /** Makes the next {@code count} forces fail. */
    public synchronized void failForces(int count) {
        calls.failNext(DiskCall.FORCE, count);
    }

    /**
     * Calls {@code before} at the start of each force, on the forcing thread. It may delay the
     * force.
     */
    public synchronized void beforeForces(Runnable before) {
        calls.beforeForces(before);
    }

    /**
     * Lets {@code next} decide about the failure of each call. The default is
     * {@link DiskFaults#NONE}.
     */
    public synchronized void faults(DiskFaults next) {
        calls.faults(next);
    }

    /** The number of files that the current process has open. */
    public synchronized int openFiles() {
        return machine.run().openFiles.size();
    }

    /** Limits the total size of all files. By default, there is no limit. */
    public synchronized void capacityBytes(long bytes) {
        capacityBytes = bytes;
    }

    /**
     * Removes a file's name, durably, as another program might. Open handles of the file stay
     * usable.
     */
    public synchronized void vanish(Path path) throws IOException {
        names.removeDurably(path);
    }

    /** Replaces the file at {@code path} with the one that {@code older} has there, durably. */
    public synchronized void putBack(Path path, MemoryDisk older) throws IOException {
        names.putDurably(path, older.copyOf(path));
    }

    private synchronized MemoryNode copyOf(Path path) throws IOException {
        return names.node(path).copy();
    }

    /** Flips one bit, durably; bit 0 is the lowest. */
    public synchronized void flipBit(Path path, long offset, int bit) throws IOException {
        names.node(path).flip(offset, bit);
    }

    /** Fills the sector at {@code offset} with zeros, durably. */
    public synchronized void zeroSector(Path path, long offset) throws IOException {
        names.node(path).zeroSector(offset);
    }

    /**
     * Returns the sector at {@code offset} to its content before the last durable change. This
     * simulates a write that the disk has acknowledged and forced but never performed. The file
     * must not have unforced data.
     */
    public synchronized void loseLastWrite(Path path, long offset) throws IOException {
        names.node(path).revert(offset);
    }

    /**
     * Simulates that the last write to the sector at {@code offset} went to the sector at
     * {@code wrongOffset} of {@code wrong}. The wrong sector gets the new content, and
     * {@link #loseLastWrite} restores the right one. The files must not have unforced data, and
     * their sizes do not change.
     */
    public synchronized void misdirectLastWrite(Path path, long offset, Path wrong,
            long wrongOffset) throws IOException {
        byte[] content = names.node(path).sector(offset);
        MemoryNode target = names.node(wrong);
        names.node(path).revert(offset);
        target.overwrite(wrongOffset, content);
    }

    /**
     * Makes the sector at {@code offset} permanently unreadable, until a write replaces it as a
     * whole. Until then, each read of the sector fails, and so does each partial write, because a
     * system must read the rest for it. Copies of the disk have the same damage.
     */
    public synchronized void breakSector(Path path, long offset) throws IOException {
        names.node(path).breakSector(offset);
    }

    /**
     * A disk with the same files, all of them durable. It has no pending failures except unreadable
     * sectors.
     */
    public synchronized MemoryDisk copy() {
        return new MemoryDisk(names.copy(), hasWindowsRules);
    }

    /** A copy with only the forced data: the worst result of a crash at this moment. */
    public synchronized MemoryDisk afterCrash() {
        return new MemoryDisk(names.afterCrash(), hasWindowsRules);
    }

    @Override
    public void createDirectories(Path directory) throws IOException {
        calls.change(DiskCall.CREATE_DIRECTORIES, directory, () -> {});
    }

    @Override
    public List<String> list(Path directory) throws IOException {
        return calls.call(DiskCall.LIST, directory, () -> names.list(directory));
    }

    /** On this disk, a directory exists while there is a file below it. */
    @Override
    public List<String> listDirectories(Path directory) throws IOException {
        return calls.call(DiskCall.LIST, directory, () -> names.listDirectories(directory));
    }

    @Override
    public boolean exists(Path path) throws IOException {
        return calls.call(DiskCall.EXISTS, path, () -> names.exists(path));
    }

    @Override
    public DiskFile create(Path path) throws IOException {
        return calls.call(DiskCall.CREATE, path, () -> {
            MemoryNode node = names.create(path);
            machine.countOperation();
            return new MemoryFile(this, machine, calls, path, node);
        });
    }

    @Override
    public DiskFile open(Path path) throws IOException {
        return calls.call(DiskCall.OPEN, path,
                () -> new MemoryFile(this, machine, calls, path, names.node(path)));
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        calls.change(DiskCall.RENAME, from, () -> {
            if (hasWindowsRules && names.exists(from) && isOpenOrDirectory(to)) {
                throw new AccessDeniedException(from.toString(), to.toString(), null);
            }
            names.rename(from, to);
            machine.countOperation();
        });
    }

    private boolean isOpenOrDirectory(Path path) throws IOException {
        return names.exists(path)
                ? machine.run().openFiles.contains(names.node(path))
                : names.hasFilesBelow(path);
    }

    /** Fails like {@link DiskCall#CREATE}. The capacity, and copies of the disk, treat each link as a file of its own. */
    @Override
    public void link(Path existing, Path link) throws IOException {
        calls.change(DiskCall.CREATE, link, () -> {
            names.link(names.node(existing), link);
            machine.countOperation();
        });
    }

    @Override
    public void delete(Path path) throws IOException {
        calls.change(DiskCall.DELETE, path, () -> {
            if (names.exists(path)) {
                names.delete(path);
                machine.countOperation();
            } else if (names.hasFilesBelow(path)) {
                throw new DirectoryNotEmptyException(path.toString());
            }
        });
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        calls.change(DiskCall.SYNC_DIRECTORY, directory, () -> {
            machine.countOperation();
            names.sync(directory);
        });
    }

    @Override
    public DirectoryLock lock(Path directory) throws IOException {
        return calls.call(DiskCall.LOCK, directory, () -> {
            Set<Path> locked = machine.run().locked;
            if (!locked.add(directory)) {
                throw new DirectoryLockedException(directory);
            }
            return () -> unlock(locked, directory);
        });
    }

    private synchronized void unlock(Set<Path> locked, Path directory) {
        locked.remove(directory);
    }

    @Override
    public synchronized long freeBytes(Path directory) {
        return Math.max(0, capacityBytes - names.usedBytes());
    }

    synchronized boolean hasRoomFor(long moreBytes) {
        return names.usedBytes() + moreBytes <= capacityBytes;
    }
}
