// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.lifecycle;

import io.jangada.raftnode.RaftHost;
import io.jangada.server.internal.audit.AuditLog;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes what a start has opened, however far it came. First the member accepts no more clients. Then its parts close, the last one first.
 * Then its threads end. The data closes last, since any of them may read it. Thread-safe: one lock, held while it closes.
 */
final class Teardown {
    private static final Logger LOGGER = LoggerFactory.getLogger(Teardown.class);
    private static final Duration AUDIT_LOG_MAX = Duration.ofSeconds(2);

    private final Workers workers;
    private final Deque<Part> opened = new ArrayDeque<>();
    private final Deque<Part> data = new ArrayDeque<>();
    private boolean closed;
    /** The end of the latest {@link #run}. */
    private CompletableFuture<Void> latest = done();
    /* The starting thread writes these two; the stopping thread reads them. */
    private volatile Runnable firstStep = () -> {};
    private volatile Consumer<Duration> lastWait = _ -> {};

    /** Something to close. The next part waits for the future. */
    private interface Part {
        CompletableFuture<Void> close() throws Exception;
    }

    Teardown(Workers workers) {
        this.workers = workers;
    }

    /**
     * Returns {@code part}, which the next {@link #run} closes.
     *
     * @throws IllegalStateException if the member has stopped meanwhile; the start must then end, and call {@link #run} again
     */
    synchronized <T extends AutoCloseable> T own(T part) {
        add(opened, atOnce(part));
        return part;
    }

    /** Like {@link #own}, for the host, which needs its loops and its peers to close. */
    synchronized RaftHost ownHost(RaftHost host) {
        add(opened, () -> workers.close(host));
        return host;
    }

    /** Like {@link #own}, for a part that must stay open until the member's threads have ended. */
    synchronized <T extends AutoCloseable> T ownData(T part) {
        add(data, atOnce(part));
        return part;
    }

    /** Like {@link #ownData}, for the audit log. Its disk may hang, so the stop waits for it only briefly. */
    synchronized AuditLog ownAuditLog(AuditLog log) {
        add(data, () -> workers.await(log.close(), AUDIT_LOG_MAX).thenAccept(isInTime -> {
            if (!isInTime) {
                LOGGER.error("the audit log's output did not take the last lines in time, so they"
                        + " may be lost count={}", log.missingCount());
            }
        }));
        return log;
    }

    private static Part atOnce(AutoCloseable part) {
        return () -> {
            part.close();
            return done();
        };
    }

    private void add(Deque<Part> parts, Part part) {
        parts.push(part);
        if (closed) {
            throw new IllegalStateException(
                    "the member failed while it was starting: see its log for the cause");
        }
    }

    /** Runs {@code step} before any part closes. */
    void beginWith(Runnable step) {
        firstStep = step;
    }

    /** Runs {@code wait} after the data has closed, with the time that is left. */
    void endWith(Consumer<Duration> wait) {
        lastWait = wait;
    }

    /**
     * Closes everything, and waits for the database until {@code max} has passed. The caller may then delete the directory, or start the
     * member again. {@link Workers} says whether this blocks.
     */
    CompletableFuture<Void> run(Duration max) {
        long begunNanos = workers.clock().nanos();
        return closeParts(max.dividedBy(2)).thenRun(
                () -> lastWait.accept(max.minusNanos(workers.clock().nanos() - begunNanos)));
    }

    /* A read that takes longer than lastTasksMax has its view already, and that keeps the database open. */
    private synchronized CompletableFuture<Void> closeParts(Duration lastTasksMax) {
        CompletableFuture<Void> unread;
        if (closed) { // The starting thread may have opened more parts in the meantime.
            unread = latest.exceptionally(_ -> null).thenCompose(_ -> close(opened));
        } else {
            closed = true;
            firstStep.run();
            unread = close(opened).thenRun(() -> workers.end(lastTasksMax));
        }
        latest = unread.thenCompose(_ -> close(data));
        return latest;
    }

    private static CompletableFuture<Void> close(Deque<Part> parts) {
        if (parts.isEmpty()) {
            return done();
        }
        try {
            return parts.pop().close().thenCompose(_ -> close(parts));
        } catch (Exception failed) {
            LOGGER.warn("failed to close a component of the member, continuing the shutdown",
                    failed);
            return close(parts);
        }
    }

    private static CompletableFuture<Void> done() {
        return CompletableFuture.completedFuture(null);
    }
}
