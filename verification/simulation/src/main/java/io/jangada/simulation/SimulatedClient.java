// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation;

import com.google.protobuf.MessageLite;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.checker.etcd.Effects;
import io.jangada.checker.history.HistoryBuilder;
import io.jangada.checker.history.KeyRange;
import io.jangada.checker.history.Operation;
import io.jangada.checker.history.Request;
import io.jangada.checker.history.Response;
import io.jangada.mvcc.ReadView;
import io.jangada.server.apply.RangeReader;
import io.jangada.server.apply.RequestRejected;
import io.jangada.server.auth.Caller;
import io.jangada.server.error.EtcdError;
import io.jangada.server.member.LocalMember;
import io.jangada.simulation.internal.client.RandomRequests;
import io.jangada.simulation.internal.client.Recorder;
import io.jangada.simulation.wire.EtcdWords;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A client that sends one request after the other to random members, and records the answers in the
 * history.
 */
final class SimulatedClient {
    private static final Duration QUICK = Duration.ofNanos(30_000);
    private static final Duration SLOW = Duration.ofMillis(3);
    private static final Duration PATIENCE = Duration.ofSeconds(8);

    private final World world;
    private final long id;
    private final Crowd crowd;
    private final Chance renewals;
    private final HistoryBuilder history;
    private final Expiries expiries;
    private final RandomRequests requests;
    private boolean over;
    private boolean idle = true;
    private @Nullable Call last;
    private boolean looks;

    /** Creates an idle client that will send its requests with {@code crowd}. */
    SimulatedClient(World world, long id, Crowd crowd, HistoryBuilder history,
            Expiries expiries) {
        this.world = world;
        this.id = id;
        this.crowd = crowd;
        this.history = history;
        this.expiries = expiries;
        requests = new RandomRequests(crowd.chance(), id, world.scenario().options().keys(),
                KeyRange.all());
        renewals = Chance.of(world.scenario().seed(), "renewals of client " + id);
    }

    /** Sends requests until {@link #end}. */
    void begin() {
        crowd.await(this::ask);
    }

    /** Sends no further requests. */
    void end() {
        over = true;
    }

    /** Whether the client has no request in flight. */
    boolean isIdle() {
        return idle;
    }

    /**
     * Writes one key through one of {@code members}; through any running member if the list is
     * empty. Reports to {@code done} whether the write succeeded.
     */
    void write(List<SimulatedMember> members, Consumer<Boolean> done) {
        ask(members.isEmpty() ? world.processes() : members, requests.put(),
                response -> done.accept(response instanceof Response.Put));
    }

    private void ask() {
        if (!over) {
            if (!requests.leases().isEmpty() && renewals.once(8)) {
                keepAlive(renewals.oneOf(requests.leases()));
            }
            ask(world.processes(), requests.next(), ignored -> begin());
        }
    }

    /** Renews a lease as the server does: the leader first confirms that it still leads. */
    private void keepAlive(long lease) {
        List<SimulatedMember> processes = world.processes();
        if (processes.isEmpty()) {
            return;
        }
        SimulatedMember process = renewals.oneOf(processes);
        long askedNanos = world.loops().clock().nanos();
        world.later(renewals.span(QUICK, SLOW), () -> process.service().execute(
                () -> process.leases().renew(lease, ttl -> ttl.ifPresent(seconds -> {
                    long commitIndex = process.node().status().commit();
                    world.later(renewals.span(QUICK, SLOW),
                            () -> expiries.keptAlive(lease, seconds, askedNanos, commitIndex));
                }), () -> {})));
    }

    private void ask(List<SimulatedMember> processes, Request request, Consumer<Response> then) {
        idle = false;
        Call call = new Call(request, world.loops().clock().nanos(), then);
        if (processes.isEmpty()) {
            world.later(Duration.ofMillis(10),
                    () -> call.end(new Response.Refused(Response.Reason.OTHER)));
            return;
        }
        crowd.send(processes, call::serve);
        last = call;
        lookIn(PATIENCE);
    }

    /**
     * Schedules a timeout check for the open request. One timer is enough, because a client has one
     * open request at a time.
     */
    private void lookIn(Duration span) {
        if (!looks) {
            looks = true;
            world.later(span, this::look);
        }
    }

    private void look() {
        looks = false;
        Call open = last;
        if (open == null || open.ended) {
            return;
        }
        long leftNanos = open.callNanos + PATIENCE.toNanos() - world.loops().clock().nanos();
        if (leftNanos > 0) {
            lookIn(Duration.ofNanos(leftNanos));
        } else {
            open.end(new Response.Unknown());
        }
    }

    /** One request and its answer. */
    private final class Call implements LocalMember.Answer {
        private final Request request;
        private final long number = world.trueOutcomes().number();
        private final long callNanos;
        private final Consumer<Response> then;
        private boolean ended;

        Call(Request request, long callNanos, Consumer<Response> then) {
            this.request = request;
            this.callNanos = callNanos;
            this.then = then;
        }

        /** Runs at the member. */
        void serve(SimulatedMember process) {
            LocalMember member = process.member();
            if (!(request instanceof Request.Range range)) {
                propose(process, Translation.proposal(request, number));
            } else if (range.consistency() == Request.Consistency.SERIALIZABLE) {
                read(member, range);
            } else {
                long cameNanos = world.loops().clock().nanos();
                member.readIndex(Runnable::run, () -> {
                    world.invariants().served(process.id(), cameNanos);
                    read(member, range);
                }, this::failed);
            }
        }

        private void propose(SimulatedMember process, InternalRaftRequest proposal) {
            if (process.admits(proposal)) {
                world.failovers().proposed(process, number);
                process.member().propose(Caller.ANONYMOUS, proposal, this);
            } else {
                world.marks().see(Marks.Point.TOO_LARGE_TO_PROPOSE);
                failed(EtcdError.REQUEST_TOO_LARGE);
            }
        }

        private void read(LocalMember member, Request.Range range) {
            member.readers().execute(() -> {
                try (ReadView view = member.store().view()) {
                    RangeResponse found = RangeReader.read(view::range, EtcdWords.range(range))
                            .build();
                    answer(EtcdWords.response(found, view.revision()));
                } catch (RequestRejected rejected) {
                    failed(rejected.error());
                }
            });
        }

        @Override
        public void done(MessageLite response, long revision) {
            world.flags().check("a client's callback");
            answer(EtcdWords.response(response, revision));
        }

        @Override
        public void failed(EtcdError error) {
            world.invariants().failed(number, error);
            answer(Recorder.failure(error));
        }

        private void answer(Response response) {
            world.failovers().answered(number);
            crowd.answer(() -> end(response));
        }

        /** Runs at the client. */
        void end(Response response) {
            if (ended) {
                return;
            }
            ended = true;
            idle = true;
            long now = world.loops().clock().nanos();
            Operation operation = history.add(id, callNanos, now, request, response);
            if (operation.isUnknown() && Effects.mayChange(request)) {
                world.trueOutcomes().untold(operation, number);
            }
            world.trace().count(now, id);
            mark(response);
            requests.learn(response);
            then.accept(response);
        }

        private void mark(Response response) {
            switch (response) {
                case Response.Unknown ignored -> world.unknowns().ended(request);
                case Response.Refused refused -> world.marks().refused(refused.reason());
                case Response.Txn txn -> world.marks().see(txn.succeeded()
                        ? Marks.Point.TXN_SUCCEEDED
                        : Marks.Point.TXN_FAILED);
                default -> {
                }
            }
        }
    }

}
