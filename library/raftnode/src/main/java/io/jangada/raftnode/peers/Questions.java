// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.peers;

import io.jangada.network.Network;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.Answerer;
import io.jangada.raftnode.AskResult;
import io.jangada.raftnode.Clock;
import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.loops.GuardedFuture;
import io.jangada.raftnode.loops.Interrupts;
import io.jangada.raftnode.protocol.internal.PeerMessage;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * The questions between this and other members, and between their applications. The network may lose a question
 * or its answer; the question then ends after its timeout. Thread-safe.
 */
public final class Questions {
    /** The greatest number of open questions; further ones are refused. */
    public static final int OPEN_MAX = 65_536;
    private static final long TIMEOUT_CHECK_NANOS = Duration.ofMillis(50).toNanos();

    private final Network network;
    private final EventLoop timer;
    private final Clock clock;
    private final Map<Long, Open> open = new ConcurrentHashMap<>();
    private final AtomicLong numbers;
    /**
     * Whether {@link #endLate} is scheduled. One timer serves all questions, even if most are
     * answered long before their timeout.
     */
    private final AtomicBoolean isCheckScheduled = new AtomicBoolean();
    /** Written once by {@link #close}; read by all. */
    private volatile boolean closed;
    /** Written by {@link #answerWith}, read by the event loops. */
    private volatile Answerer answerer = (_, _, _) -> {};

    private record Open(long peer, long deadlineNanos, CompletableFuture<AskResult> future) {}

    /**
     * Uses {@code network}; {@code timer} ends questions that time out.
     *
     * @param run a number for this run of the member: a peer may answer late to a question of
     *     an earlier run, so the question numbers must differ
     */
    public Questions(Network network, EventLoop timer, Clock clock, long run) {
        this.network = network;
        this.timer = timer;
        this.clock = clock;
        this.numbers = new AtomicLong(run);
    }

    /** Sets the application that answers questions. */
    public void answerWith(Answerer next) {
        answerer = next;
    }

    /** Asks {@code peer}: see {@code RaftHost.ask}. */
    public CompletableFuture<AskResult> ask(long peer, Bytes question, Duration patience) {
        if (question.size() > PeerMessage.Question.BODY_BYTES_MAX) {
            throw new IllegalArgumentException("the request to the peer is " + question.size()
                    + " bytes, must be at most " + PeerMessage.Question.BODY_BYTES_MAX);
        }
        return ask(peer, number -> new PeerMessage.Question(number, question), patience);
    }

    /** Sends {@code peer} the message that {@code question} makes for a number, and waits for the {@code Answer} with that number. */
    public CompletableFuture<AskResult> ask(long peer, LongFunction<PeerMessage> question,
            Duration patience) {
        if (open.size() >= OPEN_MAX || !network.isConnected(peer)) {
            return CompletableFuture.completedFuture(new AskResult.Refused());
        }
        long number = numbers.incrementAndGet();
        CompletableFuture<AskResult> future = new GuardedFuture<>();
        open.put(number, new Open(peer, clock.nanos() + patience.toNanos(), future));
        if (closed) {
            // The closing thread may have missed this question, and no timer runs any more.
            end(number, new AskResult.Refused());
            return future;
        }
        network.sendNote(peer, question.apply(number).encode());
        scheduleTimeoutCheck();
        return future;
    }

    private void scheduleTimeoutCheck() {
        if (isCheckScheduled.compareAndSet(false, true)) {
            timer.schedule(this::endLate, TIMEOUT_CHECK_NANOS);
        }
    }

    private void endLate() {
        // Reset this first: a question that arrives now is either seen below or schedules its own
        // check.
        isCheckScheduled.set(false);
        long now = clock.nanos();
        open.forEach((number, asked) -> {
            if (now - asked.deadlineNanos() >= 0 || asked.future().isDone()) {
                end(number, new AskResult.Unknown());
            }
        });
        if (!open.isEmpty()) {
            scheduleTimeoutCheck();
        }
    }

    /** Passes a peer's question to the application. Called on an event loop. */
    public void receive(long from, PeerMessage.Question question, Consumer<PeerMessage> reply) {
        Interrupts.clearAfter(() -> answerer.answer(from, question.body(),
                body -> reply.accept(new PeerMessage.Answer(question.number(), body))));
    }

    /** Ends the question that {@code answer} names, if it is open and went to {@code from}. Called on an event loop. */
    public void receive(long from, PeerMessage.Answer answer) {
        Open asked = open.get(answer.number());
        if (asked != null && asked.peer() == from) {
            end(answer.number(), new AskResult.Answered(answer.body()));
        }
    }

    private void end(long number, AskResult result) {
        Open ended = open.remove(number);
        if (ended != null) {
            ended.future().complete(result);
        }
    }

    /** Ends all open questions, because this member stops. */
    public void close() {
        closed = true;
        open.keySet().forEach(number -> end(number, new AskResult.Unknown()));
    }
}
