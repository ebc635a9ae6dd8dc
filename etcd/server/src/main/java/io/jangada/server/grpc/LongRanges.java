// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.grpc;

import io.jangada.server.answer.LongAnswers;
import io.jangada.server.error.EtcdError;
import io.jangada.server.member.LocalMember;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Schedules the reads whose answers are sent in parts. One thread runs them in small steps and takes turns between them, so that short
 * ranges do not wait. A limited number of them run at a time; each holds a view of the store and one part of its answer. The others wait in
 * the order of their arrival. Only a few parts are written to clients at the same time. Thread-safe; only the thread {@code long-ranges-*}
 * calls the methods of {@link LongCall}.
 */
public final class LongRanges implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(LongRanges.class);
    /**
     * The number of calls that run at a time. Each holds a view and a part of its answer: {@link RangeCall#PART_BYTES}, or one key-value.
     */
    private static final int UNDER_WAY_MAX = 64;
    /** The number of parts that are written at the same time: they delay short answers on the same event loop. */
    private static final int WRITTEN_AT_A_TIME_MAX = 2;
    /** After this time, a part no longer counts as being written: it waits for a slow client, not for the event loop. */
    private static final long WRITING_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long IDLE_SECONDS = 10;
    private static final long CLOSE_SECONDS = 5;

    private final LocalMember member;
    private final LongAnswers answers;
    private final PageCounts counts = new PageCounts();
    private final ScheduledThreadPoolExecutor steps;
    private final Set<LongCall> underWay = new LinkedHashSet<>();
    private final Queue<LongCall> waiting = new ArrayDeque<>();
    /** The calls whose part is being written, and since when; the oldest first. */
    private final Map<LongCall, Long> beingWritten = new LinkedHashMap<>();
    /** The calls that wait for permission to make their next part. */
    private final Queue<LongCall> waitingForTurn = new ArrayDeque<>();
    private boolean isCheckScheduled;
    private final AtomicLong plannedBytes = new AtomicLong();

    /** Long ranges of {@code member}. Behind gRPC's own server, they go through {@code answers}. */
    public LongRanges(LocalMember member, LongAnswers answers) {
        this.member = member;
        this.answers = answers;
        this.steps = new ScheduledThreadPoolExecutor(1, // The calls bound its queue: each has one step in it.
                Thread.ofPlatform().daemon().name("long-ranges-" + member.config().name())
                        .factory(),
                (task, ended) -> task.run()); // After close(), the caller runs the task, which only cleans up.
        steps.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
        steps.allowCoreThreadTimeOut(true);
    }

    LongAnswers answers() {
        return answers;
    }

    PageCounts counts() {
        return counts;
    }

    /** Starts {@code call} when it is its turn. Refuses it if too many calls wait. */
    void admit(LongCall call) {
        execute(() -> {
            if (underWay.size() < UNDER_WAY_MAX) {
                begin(call);
            } else if (waiting.size() < member.config().limits().rangesWaitingMax()) {
                waiting.add(call);
            } else {
                call.refuse(EtcdError.TOO_MANY_REQUESTS);
            }
        });
    }

    private void begin(LongCall call) {
        if (call.begin()) {
            underWay.add(call);
        }
    }

    /**
     * Runs one step of a call, and then offers the processor core to other threads. Otherwise, the scheduler would let the steps run for
     * milliseconds. A short request would wait that long for each of its threads.
     */
    @SuppressWarnings("ThreadPriorityCheck") // A hint to the scheduler is enough.
    void execute(Runnable step) {
        steps.execute(() -> {
            try {
                step.run();
                Thread.yield();
            } catch (RuntimeException unexpected) {
                LOGGER.warn("step of a long range failed unexpectedly", unexpected);
            }
        });
    }

    /** The memory held by answers that are planned but not yet sent. */
    long plannedBytes() {
        return plannedBytes.get();
    }

    /** Adds {@code bytes} to the memory that planned answers hold; subtracts them if negative. */
    void planned(long bytes) {
        plannedBytes.addAndGet(bytes);
    }

    /** Asks for a turn for {@code call} to make its next part. The client port has written the part before. */
    void want(LongCall call) {
        execute(() -> {
            beingWritten.remove(call);
            if (underWay.contains(call)) {
                waitingForTurn.add(call);
            }
            giveTurns();
        });
    }

    private void giveTurns() {
        long now = System.nanoTime();
        Iterator<Long> oldest = beingWritten.values().iterator();
        while (oldest.hasNext() && now - oldest.next() >= WRITING_NANOS_MAX) {
            oldest.remove();
        }
        LongCall next;
        while (beingWritten.size() < WRITTEN_AT_A_TIME_MAX
                && (next = waitingForTurn.poll()) != null) {
            beingWritten.put(next, now);
            execute(next::makePart);
        }
        if (!waitingForTurn.isEmpty() && !isCheckScheduled) {
            isCheckScheduled = true;
            var ignored = steps.schedule(() -> {
                isCheckScheduled = false;
                giveTurns();
            }, WRITING_NANOS_MAX, TimeUnit.NANOSECONDS);
        }
    }

    /** Removes {@code call}, which is over, whether it runs or waits. */
    void end(LongCall call) {
        execute(() -> {
            waiting.remove(call);
            waitingForTurn.remove(call);
            beingWritten.remove(call);
            giveTurns();
            if (underWay.remove(call)) {
                call.release();
                LongCall next;
                while (underWay.size() < UNDER_WAY_MAX && (next = waiting.poll()) != null) {
                    begin(next);
                }
            }
        });
    }

    /** Ends all calls. Clients that have received only a part of an answer see an incomplete message. Blocks until no step runs. */
    @Override
    public void close() {
        execute(() -> {
            waiting.clear();
            waitingForTurn.clear();
            List.copyOf(underWay).forEach(LongCall::release);
            underWay.clear();
        });
        steps.shutdown();
        try {
            var ignored = steps.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException ignored) {
            Thread.currentThread().interrupt();
        }
    }
}
