// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc.rocksdb;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongUnaryOperator;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/**
 * Lets writers wait while the disk has no room for the database. After a failed flush, RocksDB
 * accepts no more writes. Earlier writes stay in its memory and readable. RocksDB checks for room
 * every few seconds, and then flushes them (RocksDB: ErrorHandler, RecoverFromNoSpace). A refused
 * write has no effect, so it can be tried again.
 *
 * <p>RocksDB also stalls writers while they write faster than it flushes and merges. Such a stall
 * usually ends by itself. It does not if there is room for flushes but not for a merge: RocksDB
 * delays the merge until there is room (RocksDB: SstFileManager), files accumulate, and finally it
 * accepts no writes, without reporting an error. So no writer waits inside RocksDB; it waits here.
 * RocksDB tries such a merge once a second, and counts each attempt as a background error (RocksDB:
 * BackgroundCallCompaction). That tells the two kinds of stalls apart.
 *
 * <p>RocksDB never recovers from an exceeded quota, which it treats as a broken disk. It does not
 * recover either if the file system does not report its free space (RocksDB: ErrorHandler,
 * HandleKnownErrors and OverrideNoSpaceError). Then the database must be opened again. Thread-safe.
 */
final class DiskRoom {
    private static final Logger LOGGER = System.getLogger(RocksBackend.class.getName());

    /**
     * After this number of failed attempts with room on the disk, RocksDB will not recover: it does
     * so within some seconds or never.
     */
    static final int ATTEMPTS_WITH_ROOM_MAX = 40;
    /**
     * The limit on attempts after an error that RocksDB does not recognize as a full disk. RocksDB
     * never recovers from such an error.
     */
    static final int ATTEMPTS_MAX = 10;

    /** After a stall of this many retry intervals, a writer checks whether the disk is full. */
    private static final int STALLED_ATTEMPTS_MAX = 10;
    /** After this many retry intervals, a stall is no longer backpressure: the disk may hang. */
    static final int BACKPRESSURE_ATTEMPTS_MAX = 240;

    private final RoomListener listener;
    private final long retryMillis;
    private final Space space;
    private final LongUnaryOperator stallMillis;
    private final BackgroundErrors errors;
    private final CountDownLatch closing = new CountDownLatch(1);
    /** The number of waiting writers. Guarded by this object's lock. */
    private int waiting;

    /** Tells whether there is enough room for RocksDB to continue. */
    interface Space {
        /** Whether the file system reports too little free space. */
        boolean isShort();

        /** Writes test data to check that the disk really has the room. Blocks. */
        boolean takes();
    }

    /** Counts the flushes and merges that have failed, or that RocksDB has delayed for lack of room. */
    interface BackgroundErrors {
        long count() throws RocksDBException;
    }

    /** A write, which happens completely or not at all. */
    interface Attempt {
        /** Tries the write once. Throws an "incomplete" status if RocksDB would stall it. */
        void run() throws RocksDBException;
    }

    /**
     * Starts with room on the disk.
     *
     * @param retryMillis the pause before a writer tries again
     * @param space the space that RocksDB may need to flush everything
     * @param stallMillis estimates how long RocksDB would currently stall a write of the given
     *     number of bytes
     */
    DiskRoom(RoomListener listener, long retryMillis, Space space,
            LongUnaryOperator stallMillis, BackgroundErrors errors) {
        this.listener = listener;
        this.retryMillis = retryMillis;
        this.space = space;
        this.stallMillis = stallMillis;
        this.errors = errors;
    }

    /**
     * Runs {@code attempt} as soon as there is room for it. Blocks.
     *
     * @param bytes the size of the write
     * @throws RocksDBException if the write fails for another reason, or continues to fail
     *     although the disk has room, or if there is still no room when the database is closed or
     *     the thread is interrupted
     */
    void await(long bytes, Attempt attempt) throws RocksDBException {
        int attemptsWithRoom = 0;
        try (Wait wait = new Wait()) {
            while (true) {
                try {
                    attempt.run();
                    return;
                } catch (RocksDBException failed) {
                    boolean isStalled = isStall(failed);
                    if (!isStalled && !isNoRoom(failed)) {
                        throw failed;
                    }
                    attemptsWithRoom = isStalled || space.isShort()
                            ? 0
                            : attemptsWithRoom + 1;
                    if (attemptsWithRoom > (isKnownNoRoom(failed)
                            ? ATTEMPTS_WITH_ROOM_MAX
                            : ATTEMPTS_MAX)) {
                        if (space.takes()) {
                            listener.stuck();
                            throw failed;
                        }
                        attemptsWithRoom = 0;
                    }
                    if (isStalled) {
                        wait.whileStalled(bytes, failed);
                    } else {
                        wait.isForRoom(failed);
                        wait.pause(retryMillis, failed);
                    }
                }
            }
        }
    }

    /** The state of one waiting writer. */
    private final class Wait implements AutoCloseable {
        private boolean isForRoom;
        private boolean isBackpressure;
        private long stalledMillis;
        private long errorsBeforeStall;

        void isForRoom(RocksDBException noRoom) {
            if (!isForRoom) {
                isForRoom = true;
                backpressure(false);
                begin(noRoom);
            }
        }

        private void backpressure(boolean now) {
            if (isBackpressure != now) {
                isBackpressure = now;
                listener.stalled(now);
            }
        }

        /*
         * Waits in short steps, because the stall may end much earlier than estimated, or last
         * until there is room.
         */
        void whileStalled(long bytes, RocksDBException stalled) throws RocksDBException {
            if (stalledMillis == 0) {
                errorsBeforeStall = errors.count();
            }
            long waitedMillis = 0;
            long leftMillis = stallMillis.applyAsLong(bytes);
            while (leftMillis > 0) {
                if (stalledMillis >= STALLED_ATTEMPTS_MAX * retryMillis
                        && (errors.count() > errorsBeforeStall || space.isShort())) {
                    isForRoom(stalled);
                }
                backpressure(!isForRoom && stalledMillis < BACKPRESSURE_ATTEMPTS_MAX * retryMillis);
                long millis = Math.min(leftMillis, retryMillis);
                pause(millis, stalled);
                waitedMillis += millis;
                stalledMillis += millis;
                leftMillis = stallMillis.applyAsLong(bytes) - waitedMillis;
            }
        }

        void pause(long millis, RocksDBException failed) throws RocksDBException {
            if (isClosedWithin(millis)) {
                throw failed;
            }
        }

        @Override
        public void close() {
            backpressure(false);
            if (isForRoom) {
                end();
            }
        }
    }

    private synchronized void begin(RocksDBException noRoom) {
        waiting++;
        if (waiting == 1) {
            LOGGER.log(Level.WARNING,
                    "no room for the state on the disk, this member applies nothing until there is: "
                            + noRoom.getMessage()
                            + " hint=\"the database's disk is full, so the member has paused applying entries;"
                            + " free some space\"");
            listener.full(true);
        }
    }

    private synchronized void end() {
        waiting--;
        if (waiting == 0) {
            LOGGER.log(Level.INFO,
                    "this member's database is no longer waiting for free disk space");
            listener.full(false);
        }
    }

    private boolean isClosedWithin(long millis) {
        try {
            return closing.await(millis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return true;
        }
    }

    /** Releases the waiting writers. */
    void close() {
        closing.countDown();
    }

    /*
     * Whether the error means that there is no room. The operating system's error text is at the
     * end of the message (RocksDB: Status::ToString of a message in two parts).
     */
    private boolean isNoRoom(RocksDBException failed) {
        if (!RocksFailures.isOfTheDisk(failed)) {
            return false;
        }
        String said = String.valueOf(failed.getStatus().getState());
        return isKnownNoRoom(failed)
                || listener.isNoRoom(said.substring(said.lastIndexOf(": ") + 1).strip());
    }

    private static boolean isKnownNoRoom(RocksDBException failed) {
        Status status = failed.getStatus();
        return status != null && status.getSubCode() == Status.SubCode.NoSpace;
    }

    /** Whether RocksDB would have stalled the writer. */
    static boolean isStall(RocksDBException failed) {
        Status status = failed.getStatus();
        return status != null && status.getCode() == Status.Code.Incomplete;
    }
}
