// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.chain;

import com.google.common.base.Throwables;
import io.jangada.toolclient.reader.Calls;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.ToLongFunction;

/**
 * Runs a request for each item, many at a time, and returns the results in the order of the items. A failure surfaces only when its item's
 * turn comes. One thread owns this object; the requests run on other threads.
 */
final class ReadAhead<T, R> implements AutoCloseable {
    static final int REQUESTS_MAX = 48;
    /** The limit for the results that the caller has not taken yet. A larger result is read alone. */
    static final long BYTES_MAX = 16 << 20;

    private final List<T> items;
    private final ToLongFunction<T> bytes;
    private final Request<T, R> request;
    private final ExecutorService threads = Executors.newFixedThreadPool(REQUESTS_MAX,
            Thread.ofPlatform().daemon().name("backup-read-", 0).factory());
    private final Deque<Future<R>> open = new ArrayDeque<>();
    private long openBytes;
    private int takenCount;

    interface Request<T, R> {
        R run(T item) throws IOException;
    }

    ReadAhead(List<T> items, ToLongFunction<T> bytes, Request<T, R> request) {
        this.items = List.copyOf(items);
        this.bytes = bytes;
        this.request = request;
    }

    boolean hasNext() {
        return takenCount < items.size();
    }

    /** The item whose result comes next. */
    T nextItem() {
        return items.get(takenCount);
    }

    /** Waits for the next result. After a failure, the caller may continue with the following item. */
    R next() throws IOException {
        if (items.size() == 1) {
            return request.run(items.get(takenCount++));
        }
        startRequests();
        openBytes -= bytes.applyAsLong(items.get(takenCount++));
        try {
            return open.remove().get();
        } catch (ExecutionException failed) {
            Throwable cause = Objects.requireNonNullElse(failed.getCause(), failed);
            Throwables.throwIfInstanceOf(cause, IOException.class);
            Throwables.throwIfUnchecked(cause);
            throw new IllegalStateException(failed);
        } catch (InterruptedException _) {
            throw Calls.interrupted();
        }
    }

    private void startRequests() {
        while (open.size() < REQUESTS_MAX && takenCount + open.size() < items.size()) {
            T item = items.get(takenCount + open.size());
            if (!open.isEmpty() && openBytes + bytes.applyAsLong(item) > BYTES_MAX) {
                return;
            }
            openBytes += bytes.applyAsLong(item);
            open.add(threads.submit(() -> request.run(item)));
        }
    }

    /** Interrupts the open requests. They change nothing, so this does not wait for them. */
    @Override
    public void close() {
        threads.shutdownNow();
    }
}
