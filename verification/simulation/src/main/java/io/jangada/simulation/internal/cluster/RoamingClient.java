// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.cluster;

import com.google.protobuf.Message;
import io.jangada.api.etcd.LeaseGrpc;
import io.jangada.api.etcd.LeaseKeepAliveRequest;
import io.jangada.checker.etcd.Effects;
import io.jangada.checker.history.HistoryBuilder;
import io.jangada.checker.history.KeyRange;
import io.jangada.checker.history.Operation;
import io.jangada.checker.history.Request;
import io.jangada.checker.history.Response;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.simulation.internal.client.ApiRequest;
import io.jangada.simulation.internal.client.RandomRequests;
import io.jangada.simulation.internal.client.Recorder;
import io.jangada.simulation.internal.client.Reply;
import io.jangada.simulation.internal.kit.RarePoints;
import io.jangada.simulation.internal.seed.Chance;
import io.jangada.simulation.internal.seed.Seeds;
import io.jangada.simulation.internal.world.ServerProcess;
import io.jangada.simulation.internal.world.World;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Calls the etcd API of random members, one call after the other. It never retries, and tells the checks each result. */
final class RoamingClient {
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
    private @Nullable Attempt last;
    private boolean looks;

    /** Creates an idle client that will send its requests with {@code crowd}. */
    RoamingClient(World world, long id, Crowd crowd, HistoryBuilder history,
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
    void write(List<ServerProcess> members, Consumer<Boolean> done) {
        ask(members.isEmpty() ? world.processes() : members, requests.put(),
                response -> done.accept(response instanceof Response.Put));
    }

    private void ask() {
        if (!over) {
            if (!requests.leases().isEmpty() && renewals.once(8)) {
                keepAlive(renewals.oneOf(requests.leases()));
            }
            boolean lists = Seeds.hasListsInTxns(world.scenario().seed())
                    && crowd.chance().once(40);
            ask(world.processes(), lists ? requests.putAndList() : requests.next(),
                    _ -> begin());
        }
    }

    private void keepAlive(long lease) {
        List<ServerProcess> processes = world.processes();
        if (processes.isEmpty()) {
            return;
        }
        long askedNanos = world.loops().clock().nanos();
        var stream = crowd.connection(renewals.oneOf(processes))
                .open(LeaseGrpc.getLeaseKeepAliveMethod());
        stream.listen(response -> {
            if (response.getTTL() > 0) {
                expiries.keptAlive(lease, response.getTTL(), askedNanos, world.commitMax());
            }
            stream.cancel();
        }, _ -> {});
        stream.send(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
    }

    private void ask(List<ServerProcess> processes, Request request, Consumer<Response> then) {
        idle = false;
        Attempt call = new Attempt(request, world.loops().clock().nanos(), then);
        if (processes.isEmpty()) {
            world.later(Duration.ofMillis(10),
                    () -> call.end(new Response.Refused(Response.Reason.OTHER)));
            return;
        }
        call.send(crowd.choose(processes));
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
        Attempt open = last;
        if (open == null || open.ended) {
            return;
        }
        long leftNanos = open.callNanos + PATIENCE.toNanos() - world.loops().clock().nanos();
        if (leftNanos > 0) {
            lookIn(Duration.ofNanos(leftNanos));
        } else {
            open.cancel.run();
        }
    }

    /** One request and its answer. */
    private final class Attempt {
        private final Request request;
        private final long number = world.trueOutcomes().number();
        private final long callNanos;
        private final Consumer<Response> then;
        private Runnable cancel = () -> {};
        private boolean ended;
        private boolean wentToLearner;

        Attempt(Request request, long callNanos, Consumer<Response> then) {
            this.request = request;
            this.callNanos = callNanos;
            this.then = then;
        }

        void send(ServerProcess to) {
            ApiRequest<?, ?> call = ApiRequest.of(request);
            if (!(request instanceof Request.Range)) {
                call = call.numbered(number);
                world.failovers().sent(to, number);
            }
            wentToLearner = to.isLearner();
            cancel = call.send(crowd.connection(to), reply -> replied(to, reply))::cancel;
        }

        private void replied(ServerProcess from, Reply<? extends Message> reply) {
            world.failovers().answered(number);
            if (reply.isOk() && wentToLearner && !isSerializable() && from.isLearner()) {
                throw world.invariants().broken("a learner serves only serializable reads",
                        "member " + from.id() + " has served " + request);
            }
            if (!reply.isOk()) {
                reply.error().ifPresent(this::failed);
            } else if (request instanceof Request.Range range
                    && range.consistency() == Request.Consistency.LINEARIZABLE
                    && from.isRunning()) {
                world.invariants().served(from.id(), callNanos);
            }
            end(Recorder.response(reply));
        }

        private boolean isSerializable() {
            return request instanceof Request.Range range
                    && range.consistency() == Request.Consistency.SERIALIZABLE;
        }

        private void failed(EtcdError error) {
            world.invariants().failed(number, error);
            if (error == EtcdError.REQUEST_TOO_LARGE && !world.trueOutcomes().isApplied(number)) {
                world.marks().see(RarePoints.Point.TOO_LARGE_TO_PROPOSE);
            }
        }

        void end(Response response) {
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
                case Response.Unknown _ -> world.unknowns().ended(request);
                case Response.Refused refused -> world.marks().refused(refused.reason());
                case Response.Txn txn -> world.marks().see(txn.succeeded()
                        ? RarePoints.Point.TXN_SUCCEEDED
                        : RarePoints.Point.TXN_FAILED);
                default -> {
                }
            }
        }
    }

}
