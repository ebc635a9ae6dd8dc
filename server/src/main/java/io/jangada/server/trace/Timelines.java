// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.trace;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.Answerer;
import io.jangada.raftnode.AskResult;
import io.jangada.raftnode.Clock;
import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.TraceStep;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.random.RandomGenerator;

/**
 * Creates the timeline of a request after its end, from the notes about it and from the steps that the group recorded. If another member
 * was the leader, it asks that member for its steps. Thread-safe.
 */
public final class Timelines {
    static final Duration PATIENCE = Duration.ofMillis(500);
    /** The wait after the answer, because slower members acknowledge an entry later. Their steps belong to the timeline, too. */
    private static final long LATE_STEPS_NANOS = Duration.ofMillis(20).toNanos();
    /** The shortest time between two timelines of slow requests. It limits the work on an overloaded member. */
    private static final long SLOW_PAUSE_NANOS = Duration.ofMillis(100).toNanos();
    /** The timelines of sampled calls that may be in the making at once. It limits the work at a high sampling rate. */
    private static final int SAMPLED_MAX = 16;
    private static final int ID_BYTES = 16;

    /** Asks the other members. */
    @FunctionalInterface
    public interface Peers {
        /** Asks {@code member}, and waits up to {@code patience} for the answer. */
        CompletableFuture<AskResult> ask(long member, Bytes question, Duration patience);
    }

    private final Traces traces;
    private final RaftNode<?> node;
    private final Peers peers;
    private final LongFunction<String> names;
    private final EventLoop loop;
    private final Clock clock;
    private final RandomGenerator random;
    private final AtomicLong nextSlowNanos;
    private final Semaphore sampled = new Semaphore(SAMPLED_MAX);

    /**
     * Creates timelines for one member.
     *
     * @param traces stores the timelines
     * @param names returns the name of a member by its ID; may be called by any thread
     * @param loop runs the work
     * @param random creates the timelines' IDs; thread-safe
     */
    public Timelines(Traces traces, RaftNode<?> node, Peers peers, LongFunction<String> names,
            EventLoop loop, Clock clock, RandomGenerator random) {
        this.traces = traces;
        this.node = node;
        this.peers = peers;
        this.names = names;
        this.loop = loop;
        this.clock = clock;
        this.random = random;
        nextSlowNanos = new AtomicLong(clock.nanos());
    }

    /** Stores the timeline of a slow call, but not more than ten in a second. */
    public void slow(Finished call) {
        long next = nextSlowNanos.get();
        long now = clock.nanos();
        if (now - next >= 0 && nextSlowNanos.compareAndSet(next, now + SLOW_PAUSE_NANOS)) {
            loop.schedule(() -> make(call, traces::addSlow), LATE_STEPS_NANOS);
        }
    }

    /** Stores the timeline of a call whose client wants it, and passes it to {@code then} on any thread. */
    public void wanted(Finished call, Consumer<Trace> then) {
        loop.schedule(() -> make(call, trace -> {
            traces.addAsked(trace);
            then.accept(trace);
        }), LATE_STEPS_NANOS);
    }

    /**
     * Passes the timeline of a sampled call to {@code then}, on any thread. If too many are in the making, it has no steps.
     */
    public void sampled(Finished call, Consumer<Trace> then) {
        if (!sampled.tryAcquire()) {
            then.accept(new Trace(id(), call.method(), call.content(), call.notes().user(), "",
                    call.day().toString(), call.ended().nanos() - call.received().nanos(),
                    List.of()));
            return;
        }
        loop.schedule(() -> make(call, trace -> {
            sampled.release();
            then.accept(trace);
        }), LATE_STEPS_NANOS);
    }

    /** Answers other members that ask this one for its steps as their leader. {@code others} answers all other questions. */
    public Answerer answerer(Answerer others) {
        return (from, question, reply) -> PeerSteps.decode(question).ifPresentOrElse(
                steps -> reply.accept(steps.answer(node, from, clock.nanos())),
                () -> others.answer(from, question, reply));
    }

    private void make(Finished call, Consumer<Trace> then) {
        RequestTrace notes = call.notes();
        long since = call.received().nanos();
        List<TraceStep> own = switch (notes.way()) {
            case NONE -> List.of();
            case PROPOSAL -> node.traceEntry(notes.index(), since);
            case READ -> node.traceRead(notes.index(), since).stream()
                    .filter(step -> step.kind() != TraceStep.Kind.APPLIED).toList();
        };
        Optional<TraceStep> asked = own.stream().filter(Timelines::isForLeader).findFirst();
        if (asked.isEmpty() || notes.index() == 0) {
            then.accept(trace(call, own, List.of(), 0));
            return;
        }
        long leader = asked.get().member();
        boolean isRead = notes.way() == RequestTrace.Way.READ;
        PeerSteps question = new PeerSteps(isRead, isRead ? asked.get().at() : notes.index(),
                clock.nanos() - since);
        var unusedEnd = peers.ask(leader, question.encode(), PATIENCE)
                .thenAccept(result -> then.accept(trace(call, own,
                        result instanceof AskResult.Answered(Bytes answer)
                                ? PeerSteps.steps(answer)
                                : List.of(),
                        leader)));
    }

    private static boolean isForLeader(TraceStep step) {
        return step.kind() == TraceStep.Kind.FORWARDED || step.kind() == TraceStep.Kind.READ_ASKED;
    }

    private Trace trace(Finished call, List<TraceStep> own, List<TraceStep> leader,
            long leaderId) {
        RequestTrace notes = call.notes();
        long self = node.status().memberId();
        String name = names.apply(self);
        List<Trace.Step> steps = new ArrayList<>();
        steps.add(call.received().step("received", name));
        if (notes.way() == RequestTrace.Way.PROPOSAL) {
            steps.add(notes.begun().step("proposed", name));
        }
        own.forEach(step -> steps.add(step(step, self, self)));
        LeaderSteps.byOwnClock(own, leader, self, node.status().confState().voters().size())
                .forEach(step -> steps.add(step(step, leaderId, self)));
        if (notes.way() == RequestTrace.Way.READ && notes.index() > 0) {
            steps.add(notes.ended().step("applied", name));
        }
        if (notes.way() != RequestTrace.Way.PROPOSAL && !notes.answered().equals(Moment.NEVER)) {
            steps.add(notes.answered().step("read", name));
        }
        steps.add(call.ended().step("answered", name));
        return new Trace(id(), call.method(), call.content(), notes.user(), name,
                call.day().toString(), call.ended().nanos() - call.received().nanos(),
                sorted(steps, call.received().nanos()));
    }

    private static List<Trace.Step> sorted(List<Trace.Step> steps, long begunNanos) {
        return steps.stream()
                .map(step -> new Trace.Step(step.name(), step.member(), step.thread(),
                        step.nanos() - begunNanos))
                .sorted(Comparator.comparingLong(Trace.Step::nanos)).toList();
    }

    private Trace.Step step(TraceStep step, long at, long self) {
        return new Trace.Step(switch (step.kind()) {
            case FORWARDED -> "forwarded";
            case APPENDED -> "appended";
            case SENT -> "sent";
            case WRITTEN -> "written";
            case FORCED -> "forced";
            case ACKNOWLEDGED -> "acknowledged";
            case COMMITTED -> "committed";
            case APPLYING -> "applying";
            case APPLIED -> "applied";
            case READ_ASKED -> "index asked";
            case READ_TAKEN -> at == self ? "index asked" : "quorum asked";
            case READ_CONFIRMED -> "confirmed";
            case READ_INDEX_KNOWN -> "index known";
        }, names.apply(step.kind() == TraceStep.Kind.READ_TAKEN ? at : step.member()),
                step.thread(), step.nanos());
    }

    private String id() {
        byte[] id = new byte[ID_BYTES];
        random.nextBytes(id);
        return HexFormat.of().formatHex(id);
    }
}
