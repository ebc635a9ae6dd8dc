// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.lifecycle;

import io.jangada.mvcc.rocksdb.RocksBackend;
import io.jangada.server.internal.Loggers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Closes what a start has opened, however far it came. First the member accepts no more clients. Then its parts close, the last one first.
 * Then its threads end. The data closes last, since any of them may read it. Thread-safe: one lock, held while it closes.
 */
final class Teardown {
    private static final Logger LOGGER = Loggers.SERVER;
    private final ServerThreads threads;
    private final List<AutoCloseable> opened = new ArrayList<>();
    private final List<AutoCloseable> data = new ArrayList<>();
    private boolean closed;
    /* The starting thread writes these two; the stopping thread reads them. */
    private volatile Runnable firstStep = () -> {};
    private volatile @Nullable RocksBackend database;

    Teardown(ServerThreads threads) {
        this.threads = threads;
    }

    /**
     * Returns {@code part}, which the next {@link #run} closes.
     *
     * @throws IllegalStateException if the member has stopped meanwhile; the start must then end, and call {@link #run} again
     */
    synchronized <T extends AutoCloseable> T own(T part) {
        return add(opened, part);
    }

    /** Like {@link #own}, for a part that must stay open until the member's threads have ended. */
    synchronized <T extends AutoCloseable> T ownData(T part) {
        return add(data, part);
    }

    private <T extends AutoCloseable> T add(List<AutoCloseable> parts, T part) {
        parts.add(part);
        if (closed) {
            throw new IllegalStateException("the member failed while it was starting");
        }
        return part;
    }

    /** Runs {@code step} before any part closes. */
    void beginWith(Runnable step) {
        firstStep = step;
    }

    /** Lets {@link #run} wait until the last read has left {@code open}. */
    void waitFor(RocksBackend open) {
        database = open;
    }

    /**
     * Closes everything, and waits for the database until {@code max} has passed. The caller may then delete the directory, or start the
     * member again. The wait is needed because the thread that ends the last read closes the database, and writes files while it does.
     */
    void run(Duration max) {
        long begunNanos = threads.clock().nanos();
        closeParts(max.dividedBy(2));
        long leftMillis = max.minusNanos(threads.clock().nanos() - begunNanos).toMillis();
        RocksBackend open = database;
        try {
            if (open != null && !open.awaitReleased(leftMillis)) {
                LOGGER.warn("reads of the state have not ended: this process cannot open it again");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /* A read that takes longer than lastTasksMax has its view already, and that keeps the database open. */
    private synchronized void closeParts(Duration lastTasksMax) {
        if (closed) {
            close(opened); // The starting thread may have opened more parts in the meantime.
            close(data);
            return;
        }
        closed = true;
        firstStep.run();
        close(opened);
        try {
            threads.finish(lastTasksMax);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        threads.close();
        close(data);
    }

    private static void close(List<AutoCloseable> parts) {
        for (AutoCloseable one : parts.reversed()) {
            try {
                one.close();
            } catch (Exception failed) {
                LOGGER.warn("closing failed", failed);
            }
        }
        parts.clear();
    }
}
