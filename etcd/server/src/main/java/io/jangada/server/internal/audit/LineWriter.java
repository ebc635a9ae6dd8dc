// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.audit;

import io.jangada.raftnode.EventLoop;
import io.jangada.server.internal.logfiles.LineOutput;
import io.jangada.server.internal.text.FileErrors;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The queue of the audit log, and the loop that empties it. A slow or failed output costs lines, and never holds up a caller. The first line
 * that the output takes afterwards says how many were dropped. Thread-safe: one lock, which nobody holds during a write.
 */
public final class LineWriter {
    /** The memory for the lines of calls that may have changed something. */
    static final long CHANGES_BYTES_MAX = 16 << 20;
    /** The memory for reads, logins and rejections, which must not push out those lines. */
    static final long OTHERS_BYTES_MAX = 4 << 20;
    /** A line waits this long for others. A wake-up and a system call for each line would cost more than the line itself. */
    static final Duration DELAY = Duration.ofMillis(50);
    /** The pause before the next attempt to mark a gap, if no line comes earlier. */
    static final Duration RETRY = Duration.ofSeconds(1);
    /** The loop frees the memory of this many lines at a time. */
    private static final int BATCH_LINES_MAX = 256;
    private static final Logger LOGGER = LoggerFactory.getLogger(LineWriter.class);

    private final LineOutput output;
    private final EventLoop loop;
    private final Executor background;
    private final InstantSource clock;

    /* The loop owns these two. */
    private final JsonLines json;
    private boolean isRetryDue;

    /* The lock protects the rest. */
    private final Queue<Line> waiting = new ArrayDeque<>();
    private final Share changes = new Share(CHANGES_BYTES_MAX);
    private final Share others = new Share(OTHERS_BYTES_MAX);
    private Task task = Task.NONE;
    private @Nullable Gap gap;
    private long addedCount;
    private long writtenCount;
    private long droppedCount;
    /** The dropped lines that a mark in the output mentions. */
    private long markedCount;
    private boolean hasWarned;

    private record Line(Instant time, Fields fields, Share share) {}

    /** Whether the loop will look at the queue. */
    private enum Task {
        NONE, LATER, NOW
    }

    /** The dropped lines that the output does not mention yet, how many of them were changes, and the times of the first and the last one. */
    private record Gap(long count, long changeCount, Instant from, Instant to) {
        Gap plus(Gap other) {
            return new Gap(count + other.count, changeCount + other.changeCount,
                    from.isBefore(other.from) ? from : other.from,
                    to.isAfter(other.to) ? to : other.to);
        }
    }

    /**
     * Writes the lines of {@code member} on {@code loop}. It closes both {@code output} and {@code loop}.
     *
     * @param background logs the first drop: the loop may hang, and the member's log may hang with it, which a caller must not wait for
     */
    public LineWriter(String member, LineOutput output, EventLoop loop, Executor background,
            InstantSource clock) {
        this.output = output;
        this.loop = loop;
        this.background = background;
        this.clock = clock;
        json = new JsonLines(member, output);
    }

    /** Queues a line of {@code client}, or drops it. {@code isChange} says whether the call may have changed something. */
    void add(Fields fields, Object client, boolean isChange) {
        Line line = new Line(clock.instant(), fields, isChange ? changes : others);
        switch (enqueue(line, client)) {
            case NONE -> {
            }
            case LATER -> loop.schedule(this::writeAll, DELAY.toNanos());
            case NOW -> loop.execute(this::writeAll);
        }
    }

    /** Returns the task that the caller must give to the loop. */
    private synchronized Task enqueue(Line line, Object client) {
        addedCount++;
        if (line.share.maybeTake(client, line.fields.bytes())) {
            waiting.add(line);
        } else {
            drop(line);
            warn("the output is too slow");
        }
        Task needed = line.share.isFilling() ? Task.NOW : Task.LATER;
        if (task == Task.NOW || task == needed) {
            return Task.NONE;
        }
        task = needed;
        return needed;
    }

    private void drop(Line line) {
        droppedCount++;
        widen(new Gap(1, line.share == changes ? 1 : 0, line.time, line.time));
    }

    private synchronized void widen(Gap more) {
        gap = gap == null ? more : gap.plus(more);
    }

    private void writeAll() {
        List<Line> batch;
        do {
            batch = takeBatch();
            write(batch);
        } while (batch.size() == BATCH_LINES_MAX);
    }

    private synchronized List<Line> takeBatch() {
        List<Line> batch = new ArrayList<>(Math.min(waiting.size(), BATCH_LINES_MAX));
        while (batch.size() < BATCH_LINES_MAX && !waiting.isEmpty()) {
            batch.add(waiting.remove());
        }
        task = batch.size() < BATCH_LINES_MAX ? Task.NONE : Task.NOW;
        return batch;
    }

    private void write(List<Line> batch) {
        long before = Long.MAX_VALUE;
        try {
            markGap();
            before = json.writtenCount();
            for (Line line : batch) {
                json.add(line.time, line.fields);
            }
            json.flush();
        } catch (IOException failed) {
            warn(FileErrors.message(failed));
            retryLater();
        }
        release(batch, Math.max(0, json.writtenCount() - before));
    }

    private void markGap() throws IOException {
        Gap open = takeGap();
        if (open == null) {
            return;
        }
        try {
            json.add(clock.instant(), new Fields(Long.MAX_VALUE).text("class", "gap")
                    .number("dropped", open.count).number("dropped_changes", open.changeCount)
                    .time("from", open.from).time("to", open.to));
            json.flush();
        } catch (IOException failed) {
            widen(open);
            throw failed;
        }
        marked(open);
    }

    private synchronized void marked(Gap written) {
        markedCount += written.count;
    }

    private synchronized @Nullable Gap takeGap() {
        Gap taken = gap;
        hasWarned &= taken != null; // The next drop begins a new series.
        gap = null;
        return taken;
    }

    private synchronized void warn(String reason) {
        if (hasWarned) {
            return;
        }
        hasWarned = true;
        try {
            background.execute(() -> LOGGER.error("the audit log drops lines; check its disk, or"
                    + " the program that reads it reason=\"{}\"", reason));
        } catch (RejectedExecutionException _) {
            // The member is stopping, and the stop logs the number of missing lines.
        }
    }

    private void retryLater() {
        if (!isRetryDue) {
            isRetryDue = true;
            loop.schedule(() -> {
                isRetryDue = false;
                writeAll();
            }, RETRY.toNanos());
        }
    }

    /** The output has taken the first {@code takenCount} lines of {@code batch}. */
    private synchronized void release(List<Line> batch, long takenCount) {
        writtenCount += takenCount;
        for (int i = 0; i < batch.size(); i++) {
            Line line = batch.get(i);
            line.share.release(line.fields.bytes());
            if (i >= takenCount) {
                drop(line);
            }
        }
    }

    synchronized long writtenCount() {
        return writtenCount;
    }

    synchronized long droppedCount() {
        return droppedCount;
    }

    synchronized long missingCount() {
        return addedCount - writtenCount - markedCount;
    }

    /** Writes the waiting lines, and closes the output. Never completes if the output hangs. */
    CompletableFuture<Void> close() {
        return CompletableFuture.runAsync(() -> {
            writeAll();
            Gap unmarked = takeGap();
            if (unmarked != null) {
                LOGGER.error("the audit log has dropped lines, and cannot say so count={}",
                        unmarked.count);
            }
            output.close();
            loop.close();
        }, loop);
    }
}
