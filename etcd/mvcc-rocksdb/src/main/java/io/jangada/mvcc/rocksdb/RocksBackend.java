// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc.rocksdb;

import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.backend.Backend;
import io.jangada.mvcc.backend.BackendException;
import io.jangada.mvcc.backend.BackendSnapshot;
import io.jangada.mvcc.backend.Batch;
import io.jangada.mvcc.backend.CorruptBackendException;
import io.jangada.mvcc.backend.Table;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.rocksdb.AbstractNativeReference;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.DBOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * A backend that stores its data in RocksDB, with one column family for each table.
 *
 * <p>RocksDB's own write-ahead log is off, because the member's log has the same data. RocksDB
 * flushes all families together (atomic_flush). So after a crash, all tables are in the state after
 * the same batch, including the applied index that the owner wrote in that batch. Every read
 * verifies checksums. If the disk is full, writes and {@link #persist} wait until there is room or
 * the backend is closed; reads continue.
 *
 * <p>Threads: see {@link Backend}. The native memory is released after the backend and its last
 * snapshot are closed.
 */
public final class RocksBackend implements Backend {
    private static final double BLOOM_BITS_PER_KEY = 10;
    private static final int SHARDS_BY_SIZE = -1;
    /**
     * The part of the cache for indexes, filters and repeatedly read blocks. A large scan does not
     * evict them.
     */
    private static final double KEPT_FROM_SCANS = 0.5;
    private static final long MANIFEST_BYTES_MAX = 16L << 20;
    /**
     * The preallocation step of the MANIFEST. By default, RocksDB would reserve 4 MiB for this file
     * at once, or all remaining space, and then have none for its next files.
     */
    private static final long MANIFEST_STEP_BYTES = 64 << 10;
    private static final int INFO_LOGS_KEPT = 2;
    /**
     * RocksDB syncs a file each time it has written this many bytes. Otherwise, a force of the log
     * would have to wait for a whole file.
     */
    private static final long SYNC_BYTES = 128 << 10;
    private static final long ROOM_RETRY_MILLIS = 500;
    /**
     * The pause before a stalled writer checks again for room in memory. A flush takes many times
     * as long.
     */
    private static final long STOPPED_MILLIS = 5;

    private final RocksDB database;
    private final RocksFailures failures;
    private final DiskRoom room;
    private final List<ColumnFamilyHandle> families;
    private final NativeBatch nativeBatch;
    private final List<AbstractNativeReference> resources;
    private final WriteOptions writeOptions = new WriteOptions().setDisableWAL(true)
            .setNoSlowdown(true);
    private final CompactRangeOptions merging = new CompactRangeOptions()
            .setExclusiveManualCompaction(false)
            .setBottommostLevelCompaction(BottommostLevelCompaction.kForceOptimized);
    private final AtomicInteger references = new AtomicInteger(1);
    private final CountDownLatch released = new CountDownLatch(1);
    private final long sizeStepBytes;
    /**
     * The number of bytes that were written since the last flush of everything. RocksDB's own
     * figure includes reserved memory, which would look like rows.
     */
    private final AtomicLong unflushedBytes = new AtomicLong();
    /**
     * The number of bytes that were written since the sizes were read. Belongs to the writing
     * thread.
     */
    private long writtenBytes;
    /** Both are written by the thread that measures, and read by any thread. */
    private volatile long sizeBytes;
    private volatile long sizeInUseBytes;
    /** Written by the owner; read by any thread. */
    private volatile boolean closed;

    private RocksBackend(RocksDB database, List<ColumnFamilyHandle> families,
            List<AbstractNativeReference> resources, RocksFailures failures,
            DiskRoom room, long sizeStepBytes) {
        this.room = room;
        this.database = database;
        this.sizeStepBytes = sizeStepBytes;
        this.failures = failures;
        this.families = List.copyOf(families);
        this.nativeBatch = new NativeBatch(this.families);
        this.resources = resources;
        refreshSizes();
    }

    /**
     * Opens the database in {@code directory}, which is created if its parent exists. A refused
     * database stays unchanged. This also works on a full disk, if the database was opened before.
     *
     * @throws CorruptBackendException if the data is damaged
     * @throws BackendException if another process uses the database, or it is unreadable or has
     *     an unknown version
     */
    public static RocksBackend open(Path directory, RocksLimits limits) {
        return open(directory, limits, _ -> {});
    }

    /**
     * Like {@link #open(Path, RocksLimits)}.
     *
     * @param corrupt called when a read or write fails because of damaged files, on the same thread
     *     and before the exception is thrown. If RocksDB's own threads find damage, the next write
     *     reports it
     */
    public static RocksBackend open(Path directory, RocksLimits limits,
            Consumer<CorruptBackendException> corrupt) {
        return open(directory, limits, corrupt, _ -> {});
    }

    /**
     * Like {@link #open(Path, RocksLimits, Consumer)}.
     *
     * @param room learns whether writers wait for room on the disk
     */
    public static RocksBackend open(Path directory, RocksLimits limits,
            Consumer<CorruptBackendException> corrupt, RoomListener room) {
        return open(directory, limits, corrupt, room, meta -> MvccStore.open(meta).close());
    }

    /**
     * Like {@link #open(Path, RocksLimits, Consumer, RoomListener)}.
     *
     * @param look checks a copy of the rows of {@link Table#META} before any file is changed:
     *     if it throws, the database is refused and stays as it is. The other methods check the
     *     format of the store in this way
     */
    public static RocksBackend open(Path directory, RocksLimits limits,
            Consumer<CorruptBackendException> corrupt, RoomListener room,
            Consumer<Backend> look) {
        NativeLibrary.load();
        Cache cache = new LRUCache(limits.blockCacheBytes(), SHARDS_BY_SIZE, false,
                KEPT_FROM_SCANS);
        BloomFilter filter = new BloomFilter(BLOOM_BITS_PER_KEY);
        DBOptions options = options(limits);
        List<ColumnFamilyDescriptor> descriptors = descriptors(cache, filter, limits);
        // These are released in this order, after the database.
        List<AbstractNativeReference> resources = new ArrayList<>();
        resources.add(options);
        descriptors.forEach(descriptor -> resources.add(descriptor.getOptions()));
        resources.add(filter);
        resources.add(cache);
        List<ColumnFamilyHandle> handles = new ArrayList<>();
        boolean opened = false;
        try {
            RocksDB database = new DatabaseDirectory(directory, look).open(options, descriptors,
                    handles);
            // RocksDB requires a first family with the name "default"; it stays empty.
            resources.add(0, handles.getFirst());
            opened = true;
            return new RocksBackend(database, handles.subList(1, handles.size()),
                    List.copyOf(resources), new RocksFailures(directory, corrupt),
                    new DiskRoom(room, ROOM_RETRY_MILLIS,
                            new DiskSpace(directory, flushBytes(limits)),
                            bytes -> stallMillis(database, bytes),
                            () -> database.getLongProperty("rocksdb.background-errors")),
                    limits.sizeStepBytes());
        } catch (RocksDBException | IOException failed) {
            throw RocksFailures.opening(directory.toString(), failed);
        } finally {
            if (!opened) {
                resources.forEach(AbstractNativeReference::close);
            }
        }
    }

    /**
     * Reads the rows of {@link Table#META} into a backend in memory, and changes no file. The result is empty if there is no database in
     * {@code directory}. Nobody may write to the database meanwhile. Blocks.
     *
     * @throws BackendException in the same cases as {@link #open(Path, RocksLimits)}
     */
    public static Backend readMeta(Path directory, RocksLimits limits) {
        NativeLibrary.load();
        try (Cache cache = new LRUCache(limits.blockCacheBytes());
                BloomFilter filter = new BloomFilter(BLOOM_BITS_PER_KEY);
                DBOptions options = options(limits)) {
            List<ColumnFamilyDescriptor> descriptors = descriptors(cache, filter, limits);
            try {
                return new DatabaseDirectory(directory, _ -> {}).meta(options, descriptors);
            } finally {
                descriptors.forEach(descriptor -> descriptor.getOptions().close());
            }
        } catch (RocksDBException | IOException failed) {
            throw RocksFailures.opening(directory.toString(), failed);
        }
    }

    /**
     * Checks that a database can be opened in or below {@code directory}, as far as the path's text decides that. Does not use the disk.
     *
     * @throws IOException if the path has a character beyond U+FFFF, or beyond ASCII in a Unix locale without UTF-8
     */
    public static void checkPath(Path directory) throws IOException {
        NativePaths.check(directory.toString());
    }

    /* The free space for a flush and the merges that follow it. Buffers beyond the usual size are seldom more than half full. */
    private static long flushBytes(RocksLimits limits) {
        long buffers = limits.writeBuffersBytes();
        return Math.max(buffers, 2 * Math.min(buffers, RocksLimits.DEFAULT.writeBuffersBytes()));
    }

    /*
     * How long RocksDB stalls a write of this size. While merges lag behind, it only accepts a
     * limited number of bytes per second. It counts a refused attempt like a write, so the next
     * attempt must wait for both (RocksDB: WriteController, GetDelay).
     */
    private static long stallMillis(RocksDB database, long bytes) {
        try {
            long bytesPerSecond = database.getLongProperty("rocksdb.actual-delayed-write-rate");
            return bytesPerSecond == 0 ? STOPPED_MILLIS : 1 + 2_000 * bytes / bytesPerSecond;
        } catch (RocksDBException _) {
            return STOPPED_MILLIS;
        }
    }

    private static List<ColumnFamilyDescriptor> descriptors(Cache cache, BloomFilter filter,
            RocksLimits limits) {
        List<ColumnFamilyDescriptor> descriptors = new ArrayList<>();
        descriptors.add(new ColumnFamilyDescriptor(RocksDB.DEFAULT_COLUMN_FAMILY,
                TableOptions.of(Table.META, cache, filter, limits)));
        for (Table table : Table.ALL) {
            String name = table.name().toLowerCase(Locale.ROOT);
            descriptors.add(new ColumnFamilyDescriptor(name.getBytes(StandardCharsets.US_ASCII),
                    TableOptions.of(table, cache, filter, limits)));
        }
        return descriptors;
    }

    private static DBOptions options(RocksLimits limits) {
        return new DBOptions().setCreateMissingColumnFamilies(true)
                .setAtomicFlush(true)
                .setParanoidChecks(true)
                .setDbWriteBufferSize(limits.writeBuffersBytes())
                .setMaxBackgroundJobs(limits.backgroundThreads())
                .setBytesPerSync(SYNC_BYTES).setStrictBytesPerSync(true)
                .setMaxOpenFiles(limits.openFilesMax())
                .setMaxManifestFileSize(MANIFEST_BYTES_MAX)
                .setManifestPreallocationSize(MANIFEST_STEP_BYTES)
                .setSkipStatsUpdateOnDbOpen(true)
                .setAvoidUnnecessaryBlockingIO(true)
                .setStatsDumpPeriodSec(0)
                .setStatsPersistPeriodSec(0)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setKeepLogFileNum(INFO_LOGS_KEPT);
    }

    /** Creates the exception for the failed {@code action}. */
    BackendException failure(String action, RocksDBException failed) {
        return failures.failure(action, failed);
    }

    ColumnFamilyHandle family(Table table) {
        return families.get(table.number());
    }

    @Override
    public BackendSnapshot snapshot() {
        acquire();
        return new RocksSnapshot(this, database);
    }

    @Override
    public void write(Batch batch) {
        // With this reference held, a thread that closes the backend need not wait for the writer.
        acquire();
        try {
            writeHeld(batch);
        } finally {
            release();
        }
    }

    private void writeHeld(Batch batch) {
        try {
            WriteBatch encoded = nativeBatch.fill(batch);
            room.await(encoded.getDataSize(), () -> database.write(writeOptions, encoded));
        } catch (RocksDBException failed) {
            throw failure("cannot write " + batch.bytes() + " bytes to the database", failed);
        } finally {
            nativeBatch.clear();
        }
        writtenBytes += batch.bytes();
        unflushedBytes.addAndGet(batch.bytes());
        if (writtenBytes >= sizeStepBytes) {
            writtenBytes = 0;
            refreshSizes();
        }
    }

    @Override
    public void clear() {
        acquire();
        try (WriteBatch batch = new WriteBatch()) {
            for (ColumnFamilyHandle family : families) {
                deleteAll(family, batch);
            }
            room.await(batch.getDataSize(), () -> database.write(writeOptions, batch));
            refreshSizes();
        } catch (RocksDBException failed) {
            throw failure("cannot clear the database", failed);
        } finally {
            release();
        }
    }

    private void deleteAll(ColumnFamilyHandle family, WriteBatch batch) throws RocksDBException {
        try (RocksIterator rows = database.newIterator(family)) {
            rows.seekToLast();
            rows.status();
            if (rows.isValid()) {
                byte[] last = rows.key();
                batch.deleteRange(family, new byte[0], Arrays.copyOf(last, last.length + 1));
            }
        }
    }

    /*
     * This flush is allowed to stall writers. Otherwise RocksDB would first wait for merges, and
     * would wait forever if a merge had no room.
     */
    @Override
    public void persist() {
        acquire();
        long flushingBytes = unflushedBytes.get();
        try (FlushOptions wait = new FlushOptions().setWaitForFlush(true)
                .setAllowWriteStall(true)) {
            room.await(0, () -> {
                checkGoesOn();
                database.flush(wait, families);
            });
            unflushedBytes.addAndGet(-flushingBytes);
            refreshSizes();
        } catch (RocksDBException failed) {
            throw failure("cannot flush the database", failed);
        } finally {
            release();
        }
    }

    /*
     * Throws if RocksDB has stopped after an error, without starting another flush. 1. A flush has
     * found no room. 2. RocksDB checks for room every 5 s. Once there is some, it waits until no
     * flush runs, and then continues. 3. A flush that begins in the meantime fails, and takes a
     * second for that. If flushes came more often, RocksDB would wait forever, and so would a
     * thread that closes the database. An empty write fails at once, with the same error (RocksDB:
     * BackgroundCallFlush, ResumeImpl, PreprocessWrite).
     */
    private void checkGoesOn() throws RocksDBException {
        try (WriteBatch nothing = new WriteBatch()) {
            database.write(writeOptions, nothing);
        } catch (RocksDBException stopped) {
            if (!DiskRoom.isStall(stopped)) { // A flush ends the stall.
                throw stopped;
            }
        }
    }

    /* This flushes, because only a merge removes deletion marks, and a merge needs a file. */
    @Override
    public void deletedMany() {
        acquire();
        try (FlushOptions begin = new FlushOptions().setWaitForFlush(false)
                .setAllowWriteStall(true)) {
            checkGoesOn();
            database.flush(begin, families);
        } catch (RocksDBException _) { // The next write reports the failure.
        } finally {
            release();
        }
    }

    @Override
    public void defragment() {
        persist(); // A merge does not include data that is only in memory.
        acquire();
        try {
            for (ColumnFamilyHandle family : families) {
                database.compactRange(family, null, null, merging);
            }
            refreshSizes();
        } catch (RocksDBException failed) {
            if (!closed) { // Closing interrupts the merge.
                throw failure("cannot defragment the database", failed);
            }
        } finally {
            release();
        }
    }

    @Override
    public void measure() {
        acquire();
        try {
            refreshSizes();
        } finally {
            release();
        }
    }

    @Override
    public long sizeBytes() {
        return sizeBytes;
    }

    @Override
    public long sizeInUseBytes() {
        return sizeInUseBytes;
    }

    private void refreshSizes() {
        try {
            long files = 0;
            long live = 0;
            long reserved = 0;
            for (ColumnFamilyHandle family : families) {
                files += database.getLongProperty(family, "rocksdb.total-sst-files-size");
                live += database.getLongProperty(family, "rocksdb.estimate-live-data-size");
                reserved += database.getLongProperty(family, "rocksdb.cur-size-all-mem-tables");
            }
            long buffers = Math.min(reserved, unflushedBytes.get());
            sizeBytes = files + buffers;
            sizeInUseBytes = live + buffers;
        } catch (RocksDBException failed) {
            throw failure("cannot measure the database's size", failed);
        }
    }

    @Override
    public void close() {
        if (!closed) {
            closed = true;
            merging.setCanceled(true);
            room.close();
            release();
        }
    }

    /**
     * Waits until the database can be opened again. After {@link #close}, this is when the last
     * snapshot is closed. Any thread.
     *
     * @param millis the longest time to wait
     * @return whether it can be opened
     */
    public boolean awaitReleased(long millis) throws InterruptedException {
        return released.await(millis, TimeUnit.MILLISECONDS);
    }

    /** Keeps the database open until {@link #release}. */
    private void acquire() {
        checkOpen();
        int held = references.get();
        while (held > 0 && !references.compareAndSet(held, held + 1)) {
            held = references.get();
        }
        if (held == 0) {
            throw new IllegalStateException("backend is closed");
        }
    }

    void release() {
        if (references.decrementAndGet() == 0) {
            families.forEach(ColumnFamilyHandle::close);
            resources.getFirst().close();
            database.close();
            writeOptions.close();
            nativeBatch.close();
            merging.close();
            resources.subList(1, resources.size()).forEach(AbstractNativeReference::close);
            released.countDown();
        }
    }

    private void checkOpen() {
        if (closed) {
            throw new IllegalStateException("backend is closed");
        }
    }
}
