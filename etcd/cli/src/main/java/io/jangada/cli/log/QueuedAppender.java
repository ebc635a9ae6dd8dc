// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.log;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.Layout;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Keeps a slow output from holding up the threads that log. Lines wait in a bounded queue, and a thread of its own writes them. If the queue
 * is full, it drops lines, and says later how many. Logback's AsyncAppender does not count them, and drops errors like other lines.
 * Thread-safe: one lock, which nobody holds during a write.
 */
final class QueuedAppender extends UnsynchronizedAppenderBase<ILoggingEvent> {
    /** A line is dropped if so many characters wait. For an error, twice as many must wait. */
    static final int WAITING_CHARS_MAX = 1 << 20;

    private static final Duration STOP_MAX = Duration.ofSeconds(1);

    private final Layout<ILoggingEvent> layout;
    private final Appender<String> output;
    private final ExecutorService writer = Executors
            .newSingleThreadExecutor(Thread.ofPlatform().daemon().name("log").factory());
    private long waitingChars;
    private long droppedCount;

    /** @param output may block; this appender stops it */
    QueuedAppender(Layout<ILoggingEvent> layout, Appender<String> output) {
        this.layout = layout;
        this.output = output;
    }

    @Override
    protected void append(ILoggingEvent event) {
        String line = layout.doLayout(event); // Its arguments may change later.
        synchronized (this) {
            if (waitingChars < waitingCharsMax(event)) {
                waitingChars += line.length();
                writer.execute(() -> write(line));
            } else if (++droppedCount == 1) {
                writer.execute(this::reportDropped);
            }
        }
    }

    private static long waitingCharsMax(ILoggingEvent event) {
        return event.getLevel().isGreaterOrEqual(Level.ERROR)
                ? 2L * WAITING_CHARS_MAX
                : WAITING_CHARS_MAX;
    }

    private void write(String line) {
        output.doAppend(line);
        synchronized (this) {
            waitingChars -= line.length();
        }
    }

    private void reportDropped() {
        LoggingEvent report = new LoggingEvent();
        report.setLoggerName(Logging.class.getName());
        report.setLevel(Level.WARN);
        report.setInstant(Instant.now());
        report.setMessage("the log's output was too slow, and lines were dropped count={}");
        synchronized (this) {
            report.setArgumentArray(new Object[]{droppedCount});
            droppedCount = 0;
        }
        output.doAppend(layout.doLayout(report));
    }

    /** Completes when all lines so far are written. */
    CompletableFuture<Void> written() {
        return CompletableFuture.runAsync(() -> {}, writer);
    }

    @Override
    public void stop() {
        if (isStarted()) {
            super.stop();
            Logging.await(CompletableFuture.runAsync(output::stop, writer), STOP_MAX);
            writer.shutdown();
        }
    }
}
