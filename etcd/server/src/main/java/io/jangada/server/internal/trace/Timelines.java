// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.trace;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.AskResult;
import io.jangada.raftnode.Clock;
import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.TraceStep;
import io.jangada.server.internal.protocol.PeerSteps;
import io.jangada.server.internal.protocol.ServerQuestion;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * Creates the timeline of a request after its end, from its {@link RequestTrace} and from the steps that the group recorded. If another member
 * was the leader, it asks that member for its steps. If somebody has asked for the timeline of a write, it then asks the other followers too,
 * for the console. Thread-safe.
 */
public final class Timelines {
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

    private final TraceStore traces;
    private final RaftNode<?> node;
    private final Peers peers;
    private final LongFunction<String> names;
    private final EventLoop loop;
    private final Clock clock;
    private final LongSupplier nanos;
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
    public Timelines(TraceStore traces, RaftNode<?> node, Peers peers, LongFunction<String> names,
            EventLoop loop, Clock clock, RandomGenerator random) {
        this.traces = traces;
        this.node = node;
        this.peers = peers;
        this.names = names;
        this.loop = loop;
        this.clock = clock;
        nanos = clock::nanos;
        this.random = random;
        nextSlowNanos = new AtomicLong(clock.nanos());
    }

    /** Stores the timeline of a slow call, but not more than ten in a second. */
    public void slow(Finished call) {
        long next = nextSlowNanos.get();
        long now = clock.nanos();
        if (now - next >= 0 && nextSlowNanos.compareAndSet(next, now + SLOW_PAUSE_NANOS)) {
            loop.schedule(() -> make(call, known -> traces
                    .addSlow(kept(call, trace(call, known),
                            CompletableFuture.completedFuture(known)))),
                    LATE_STEPS_NANOS);
        }
    }

    /** Stores the timeline of a call whose client wants it, and passes it to {@code then} on any thread. */
    public void wanted(Finished call, Consumer<Trace> then) {
        loop.schedule(() -> make(call, known -> {
            Trace trace = trace(call, known);
            traces.addAsked(kept(call, trace, withFollowers(call, known)));
            then.accept(trace);
        }), LATE_STEPS_NANOS);
    }

    /** Whether a call of {@code method}, such as {@code etcdserverpb.KV/Put}, is the write that the console waits for. Only one call is. */
    public boolean claimNextWrite(String method) {
        return traces.claimNextWrite(method, nanos);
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
        loop.schedule(() -> make(call, known -> {
            sampled.release();
            then.accept(trace(call, known));
        }), LATE_STEPS_NANOS);
    }

    /** The steps of this member and of the leader, which may be the same, by this member's clock. */
    private record Known(long leader, Map<Long, List<TraceStep>> steps) {}

    private void make(Finished call, Consumer<Known> then) {
        RequestTrace requestTrace = call.notes();
        long since = call.received().nanos();
        long self = node.status().memberId();
        List<TraceStep> own = switch (requestTrace.way()) {
            case NONE -> List.of();
            case PROPOSAL -> node.traceEntry(requestTrace.index(), since);
            case READ -> node.traceRead(requestTrace.index(), since).stream()
                    .filter(step -> step.kind() != TraceStep.Kind.APPLIED).toList();
        };
        Optional<TraceStep> asked = own.stream().filter(Timelines::isForLeader).findFirst();
        if (asked.isEmpty() || requestTrace.index() == 0) {
            then.accept(new Known(self, Map.of(self, own)));
            return;
        }
        long leader = asked.get().member();
        boolean isRead = requestTrace.way() == RequestTrace.Way.READ;
        var _ = ask(leader, call, isRead ? asked.get().at() : requestTrace.index())
                .thenAccept(steps -> {
                    Map<Long, List<TraceStep>> both = new LinkedHashMap<>(Map.of(self, own));
                    both.put(leader, LeaderSteps.byOwnClock(own, steps, self,
                            node.status().confState().voters().size()));
                    then.accept(new Known(leader, both));
                });
    }

    private static boolean isForLeader(TraceStep step) {
        return step.kind() == TraceStep.Kind.FORWARDED || step.kind() == TraceStep.Kind.READ_ASKED;
    }

    /* Empty if the member does not answer. What it has forwarded meanwhile belongs to other requests. */
    private CompletableFuture<List<TraceStep>> ask(long member, Finished call, long at) {
        var question = new ServerQuestion.TraceSteps(call.notes().way() == RequestTrace.Way.READ,
                at,
                clock.nanos() - call.received().nanos());
        return peers.ask(member, question.encode(), PeerSteps.PATIENCE)
                .thenApply(result -> result instanceof AskResult.Answered(Bytes answer)
                        ? PeerSteps.decode(answer).stream()
                                .filter(step -> step.kind() != TraceStep.Kind.FORWARDED).toList()
                        : List.of());
    }

    /* Adds the steps of the other members to which the leader has sent the entry. */
    private CompletableFuture<Known> withFollowers(Finished call, Known known) {
        List<TraceStep> leader = known.steps().getOrDefault(known.leader(), List.of());
        CompletableFuture<Known> all = CompletableFuture.completedFuture(known);
        for (TraceStep step : leader) {
            long follower = step.member();
            if (step.kind() == TraceStep.Kind.SENT && call.notes().index() > 0
                    && !known.steps().containsKey(follower)) {
                all = all.thenCombine(ask(follower, call, call.notes().index()), (some, steps) -> {
                    Map<Long, List<TraceStep>> more = new LinkedHashMap<>(some.steps());
                    more.put(follower, LeaderSteps.byLeadersClock(steps, leader, follower));
                    return new Known(some.leader(), more);
                });
            }
        }
        return all;
    }

    private KeptTrace kept(Finished call, Trace trace, CompletableFuture<Known> all) {
        return new KeptTrace(trace.id(), trace.user(),
                KeptTrace.withError(trace.json(), call.notes().status()),
                all.thenApply(complete -> steps(call, complete.steps())));
    }

    /* Each look-up of a name reads the store, so it happens once for each member. */
    private List<Step> steps(Finished call, Map<Long, List<TraceStep>> recorded) {
        Map<Long, String> named = new HashMap<>();
        return new RequestSteps(call, node.status().memberId(),
                id -> named.computeIfAbsent(id, names::apply)).of(recorded);
    }

    /* The answer does not wait until another member has applied the entry. So its timeline leaves that out. */
    private Trace trace(Finished call, Known known) {
        long self = node.status().memberId();
        Map<Long, List<TraceStep>> awaited = new LinkedHashMap<>(known.steps());
        awaited.replaceAll((member, steps) -> steps.stream()
                .filter(step -> member == self || !isOfApplying(step)).toList());
        List<Trace.Step> steps = steps(call, awaited).stream()
                .map(step -> new Trace.Step(step.name(),
                        step.peer().isEmpty() ? step.member() : step.peer(), step.thread(),
                        step.nanos().orElseThrow()))
                .toList();
        return new Trace(id(), call.method(), call.content(), call.notes().user(),
                names.apply(self),
                call.day().toString(), call.ended().nanos() - call.received().nanos(), steps);
    }

    private static boolean isOfApplying(TraceStep step) {
        return step.kind() == TraceStep.Kind.APPLYING || step.kind() == TraceStep.Kind.APPLIED;
    }

    private String id() {
        byte[] id = new byte[ID_BYTES];
        random.nextBytes(id);
        return HexFormat.of().formatHex(id);
    }
}
