// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal.disk;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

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
 * <p>Thread-safe: every method holds the disk's monitor, because the loops of a member may have
 * their own threads in a test.
 */
public final class MemoryDisk implements Disk {
    /** The unit that a write changes atomically. */
    public static final int SECTOR_BYTES = 512;

    private final TreeMap<Path, MemoryNode> names = new TreeMap<>();
    private final TreeMap<Path, MemoryNode> durableNames = new TreeMap<>();
    private final List<NameChange> nameChanges = new ArrayList<>();
    private final Set<Path> locked = new TreeSet<>();
    private long capacityBytes = Long.MAX_VALUE;
    private long operations;
    private long crashAt = Long.MAX_VALUE;
    private int generation;
    private boolean crashed;
    private int failingReads;
    private int failingWrites;
    private int failingForces;
    private Runnable beforeForces = () -> {};
    private DiskFaults faults = DiskFaults.NONE;
    private int openFiles;

    /** One change of names; {@code node} is null if the name is removed. */
    private record NameChange(Path directory, List<Binding> bindings) {}

    private record Binding(Path path, @Nullable MemoryNode node) {}

    /** An empty disk of unlimited size. */
    public MemoryDisk() {}

    /** The number of operations that have changed or forced data, or tried to. */
    public synchronized long operations() {
        return operations;
    }

    /**
     * Crashes the machine during the {@code operation}th operation, counted from 1 as in
     * {@link #operations}. A write is then incomplete, or a force does not return.
     */
    public synchronized void crashAt(long operation) {
        crashAt = operation;
    }

    /** Crashes the machine now. Every operation fails until {@link #restart}. */
    public synchronized void crash() {
        crashed = true;
    }

    /** Whether the machine has crashed and was not restarted. */
    public synchronized boolean isCrashed() {
        return crashed;
    }

    /**
     * Restarts the machine. If it has not crashed yet, it crashes now. Files have their forced
     * content and the changes that {@code tear} keeps. Locks are released, and files that were open
     * stay unusable.
     */
    public synchronized void restart(Tear tear) {
        long nth = 0;
        for (MemoryNode node : nodes()) {
            nth = node.crash(tear, nth);
        }
        for (NameChange change : nameChanges) {
            if (!tear.survives(nth)) {
                break;
            }
            nth++;
            apply(change, durableNames);
        }
        nameChanges.clear();
        names.clear();
        names.putAll(durableNames);
        begin();
    }

    /**
     * Restarts the process while the machine continues. Written data without a force stays
     * readable, and is still not durable. Locks are released, and files that were open stay
     * unusable.
     */
    public synchronized void restartProcess() {
        begin();
    }

    private void begin() {
        locked.clear();
        crashed = false;
        crashAt = Long.MAX_VALUE;
        failingReads = 0;
        failingWrites = 0;
        failingForces = 0;
        openFiles = 0;
        generation++;
    }

    /**
     * Lets the next {@code count} reads of any file fail. No data is lost, and later reads succeed.
     */
    public synchronized void failReads(int count) {
        failingReads = count;
    }

    /**
     * Lets the next {@code count} writes fail. About the first half of their sectors is written.
     */
    public synchronized void failWrites(int count) {
        failingWrites = count;
    }

    /** Lets the next {@code count} forces fail. */
    public synchronized void failForces(int count) {
        failingForces = count;
    }

    /**
     * Calls {@code before} at the begin of each force, on the forcing thread. It may delay the
     * force.
     */
    public synchronized void beforeForces(Runnable before) {
        beforeForces = before;
    }

    /**
     * Lets {@code next} decide about the failure of each call. The default is
     * {@link DiskFaults#NONE}.
     */
    public synchronized void faults(DiskFaults next) {
        faults = next;
    }

    /** The number of files that the current process has open. */
    public synchronized int openFiles() {
        return openFiles;
    }

    /** Limits the total size of all files. By default, there is no limit. */
    public synchronized void capacityBytes(long bytes) {
        capacityBytes = bytes;
    }

    private synchronized Runnable beforeForces() {
        return beforeForces;
    }

    /**
     * Removes a file's name, durably, as another program might. Open handles of the file stay
     * usable.
     */
    public synchronized void vanish(Path path) throws IOException {
        node(path);
        names.remove(path);
        durableNames.remove(path);
    }

    /** Replaces the file at {@code path} with the one that {@code older} has there, durably. */
    public synchronized void putBack(Path path, MemoryDisk older) throws IOException {
        MemoryNode old = older.copyOf(path);
        names.put(path, old);
        durableNames.put(path, old);
    }

    private synchronized MemoryNode copyOf(Path path) throws IOException {
        return node(path).copy();
    }

    /** Flips one bit, durably; bit 0 is the lowest. */
    public synchronized void flipBit(Path path, long offset, int bit) throws IOException {
        node(path).flip(offset, bit);
    }

    /** Fills the sector with {@code offset} with zeros, durably. */
    public synchronized void zeroSector(Path path, long offset) throws IOException {
        node(path).zeroSector(offset);
    }

    /**
     * Returns the sector with {@code offset} to its content before the last durable change. This
     * simulates a write that the disk has acknowledged and forced but never performed. The file
     * must not have unforced data.
     */
    public synchronized void loseLastWrite(Path path, long offset) throws IOException {
        node(path).revert(offset);
    }

    /**
     * Simulates that the last write to the sector with {@code offset} went to the sector with
     * {@code wrongOffset} of {@code wrong}. The wrong sector gets the new content, and
     * {@link #loseLastWrite} restores the right one. The files must not have unforced data, and
     * their sizes do not change.
     */
    public synchronized void misdirectLastWrite(Path path, long offset, Path wrong,
            long wrongOffset) throws IOException {
        byte[] content = node(path).sector(offset);
        MemoryNode target = node(wrong);
        node(path).revert(offset);
        target.overwrite(wrongOffset, content);
    }

    /**
     * Makes the sector with {@code offset} permanently unreadable, until a write replaces it as a
     * whole. Until then, each read of the sector fails, and so does each partial write, because a
     * system must read the rest for it. Copies of the disk have the same damage.
     */
    public synchronized void breakSector(Path path, long offset) throws IOException {
        node(path).breakSector(offset);
    }

    /**
     * A disk with the same files, all of them durable. It has no pending failures except unreadable
     * sectors.
     */
    public synchronized MemoryDisk copy() {
        return of(names, MemoryNode::copy);
    }

    /** A disk in the worst state after a crash at this moment: it only has the forced data. */
    public synchronized MemoryDisk afterCrash() {
        return of(durableNames, MemoryNode::afterCrash);
    }

    private static MemoryDisk of(SortedMap<Path, MemoryNode> files,
            UnaryOperator<MemoryNode> made) {
        MemoryDisk disk = new MemoryDisk();
        disk.names.putAll(files); // This copies one sorted map to another without comparing paths.
        disk.names.replaceAll((path, file) -> made.apply(file));
        disk.durableNames.putAll(disk.names);
        return disk;
    }

    /** The operation of a call. Runs under the monitor. */
    private interface Work<T> {
        T run() throws IOException;
    }

    /** Like {@link Work}, without a result. */
    private interface Change {
        void run() throws IOException;
    }

    private void change(DiskCall call, Path path, Change change) throws IOException {
        call(call, path, () -> {
            change.run();
            return path;
        });
    }

    /** Runs {@code work}, unless the call fails. A file handles a partial failure itself. */
    private <T> T call(DiskCall call, Path path, Work<T> work)
            throws IOException {
        Optional<DiskFault> fault = fault(call, path);
        synchronized (this) {
            checkUp();
            if (fault.isEmpty()) {
                return work.run();
            }
            if (fault.get().done() != DiskFault.Done.NOTHING
                    && work.run() instanceof Closeable unheardOf) {
                unheardOf.close();
            }
            throw fault.get().error().exception(call, path);
        }
    }

    /** This runs outside of the monitor, so that a hanging call does not block others. */
    private Optional<DiskFault> fault(DiskCall call, Path path) {
        DiskFaults present;
        synchronized (this) {
            present = faults;
        }
        return present.at(call, path);
    }

    @Override
    public void createDirectories(Path directory) {
        try {
            change(DiskCall.CREATE_DIRECTORIES, directory, () -> {});
        } catch (IOException e) {
            throw Undeclared.thrown(e);
        }
    }

    @Override
    public List<String> list(Path directory) throws IOException {
        return call(DiskCall.LIST, directory, () -> {
            List<String> found = new ArrayList<>();
            for (Path path : names.keySet()) {
                if (directory.equals(path.getParent())) {
                    found.add(String.valueOf(path.getFileName()));
                }
            }
            found.sort(null);
            return List.copyOf(found);
        });
    }

    @Override
    public boolean exists(Path path) throws IOException {
        return call(DiskCall.EXISTS, path, () -> names.containsKey(path));
    }

    @Override
    public DiskFile create(Path path) throws IOException {
        return call(DiskCall.CREATE, path, () -> {
            if (names.containsKey(path)) {
                throw new FileAlreadyExistsException(path.toString());
            }
            MemoryNode node = new MemoryNode();
            change(new NameChange(parent(path), List.of(new Binding(path, node))));
            return new Handle(path, node, generation);
        });
    }

    @Override
    public DiskFile open(Path path) throws IOException {
        return call(DiskCall.OPEN, path, () -> new Handle(path, node(path), generation));
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        if (!parent(from).equals(parent(to))) {
            throw new IllegalArgumentException("rename across directories: " + from + ", " + to);
        }
        change(DiskCall.RENAME, from, () -> {
            MemoryNode node = node(from);
            change(new NameChange(parent(from),
                    List.of(new Binding(from, null), new Binding(to, node))));
        });
    }

    @Override
    public void delete(Path path) throws IOException {
        change(DiskCall.DELETE, path, () -> {
            if (names.containsKey(path)) {
                change(new NameChange(parent(path), List.of(new Binding(path, null))));
            }
        });
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        change(DiskCall.SYNC_DIRECTORY, directory, () -> {
            countOperation();
            nameChanges.removeIf(change -> {
                boolean here = change.directory().equals(directory);
                if (here) {
                    apply(change, durableNames);
                }
                return here;
            });
        });
    }

    @Override
    public DirectoryLock lock(Path directory) throws IOException {
        return call(DiskCall.LOCK, directory, () -> {
            if (!locked.add(directory)) {
                throw new DirectoryLockedException(directory);
            }
            return new Lock(directory, generation);
        });
    }

    @Override
    public synchronized long freeBytes(Path directory) {
        return Math.max(0, capacityBytes - usedBytes());
    }

    private long usedBytes() {
        long used = 0;
        for (MemoryNode node : names.values()) {
            used += node.bytes();
        }
        return used;
    }

    private List<MemoryNode> nodes() {
        List<MemoryNode> nodes = new ArrayList<>();
        for (MemoryNode node : names.values()) {
            nodes.add(node);
        }
        for (MemoryNode node : durableNames.values()) {
            if (!nodes.contains(node)) {
                nodes.add(node);
            }
        }
        return nodes;
    }

    private MemoryNode node(Path path) throws NoSuchFileException {
        MemoryNode node = names.get(path);
        if (node == null) {
            throw new NoSuchFileException(path.toString());
        }
        return node;
    }

    private static Path parent(Path path) {
        Path parent = path.getParent();
        if (parent == null) {
            throw new IllegalArgumentException("no directory in " + path);
        }
        return parent;
    }

    private void change(NameChange change) throws IOException {
        apply(change, names);
        nameChanges.add(change);
        countOperation();
    }

    private static void apply(NameChange change, Map<Path, MemoryNode> target) {
        for (Binding binding : change.bindings()) {
            if (binding.node() == null) {
                target.remove(binding.path());
            } else {
                target.put(binding.path(), binding.node());
            }
        }
    }

    private void checkUp() throws DiskCrashedException {
        if (crashed) {
            throw new DiskCrashedException();
        }
    }

    /**
     * Throws at the operation where the machine should crash: after the visible effect, and before
     * durability.
     */
    private void countOperation() throws DiskCrashedException {
        operations++;
        if (operations >= crashAt) {
            crashed = true;
            throw new DiskCrashedException();
        }
    }

    private final class Lock implements DirectoryLock {
        private final Path directory;
        private final int openedIn;

        Lock(Path directory, int openedIn) {
            this.directory = directory;
            this.openedIn = openedIn;
        }

        @Override
        public void close() {
            synchronized (MemoryDisk.this) {
                if (openedIn == generation) {
                    locked.remove(directory);
                }
            }
        }
    }

    private final class Handle implements DiskFile {
        private final Path path;
        private final MemoryNode node;
        private final int openedIn;
        private boolean closed;

        Handle(Path path, MemoryNode node, int openedIn) {
            this.path = path;
            this.node = node;
            this.openedIn = openedIn;
            openFiles++;
        }

        @Override
        public long bytes() throws IOException {
            return call(DiskCall.SIZE, path, () -> {
                checkOpen();
                return node.bytes();
            });
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            return call(DiskCall.READ, path, () -> {
                checkOpen();
                if (failingReads > 0) {
                    failingReads--;
                    throw new IOException("read failed: " + path);
                }
                checkSectors(node.isReadable(position, target.remaining()), "read", position);
                return node.read(target, position);
            });
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            Optional<DiskFault> fault = fault(DiskCall.WRITE, path);
            synchronized (MemoryDisk.this) {
                checkOpen();
                reserve(position + source.remaining());
                checkSectors(node.isWritable(position, source.remaining()), "write", position);
                DiskFault.Done done = fault.map(DiskFault::done).orElse(DiskFault.Done.ALL);
                if (failingWrites > 0) {
                    failingWrites--;
                    done = DiskFault.Done.A_PART;
                    fault = Optional.of(new DiskFault(DiskError.EIO, done));
                }
                if (done == DiskFault.Done.A_PART) {
                    source.limit(source.position() + halfToSector(source.remaining(), position));
                }
                if (done != DiskFault.Done.NOTHING) {
                    node.write(source, position);
                }
                countOperation();
                fail(DiskCall.WRITE, fault);
            }
        }

        @Override
        public void preallocate(long bytes) throws IOException {
            Optional<DiskFault> fault = fault(DiskCall.PREALLOCATE, path);
            synchronized (MemoryDisk.this) {
                checkOpen();
                reserve(bytes);
                switch (fault.map(DiskFault::done).orElse(DiskFault.Done.ALL)) {
                    case NOTHING -> {
                    }
                    case A_PART -> node.grow(bytes / 2);
                    case ALL -> node.grow(bytes);
                }
                countOperation();
                fail(DiskCall.PREALLOCATE, fault);
            }
        }

        @Override
        public void force() throws IOException {
            beforeForces().run();
            Optional<DiskFault> fault = fault(DiskCall.FORCE, path);
            synchronized (MemoryDisk.this) {
                checkOpen();
                countOperation();
                if (failingForces > 0) {
                    failingForces--;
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
            fault(DiskCall.CLOSE, path); // A close may hang, but does not fail.
            synchronized (MemoryDisk.this) {
                if (!closed && openedIn == generation) {
                    openFiles--;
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
                throw new IOException(attempt + " failed: " + path + " from byte " + position
                        + " on has a sector that cannot be read");
            }
        }

        private void reserve(long end) throws DiskFullException {
            if (end > node.bytes() && usedBytes() - node.bytes() + end > capacityBytes) {
                throw new DiskFullException("write to " + path + ": the disk is full");
            }
        }

        private void checkOpen() throws IOException {
            checkUp();
            if (closed || openedIn != generation) {
                throw new IOException("closed: " + path);
            }
        }
    }
}
