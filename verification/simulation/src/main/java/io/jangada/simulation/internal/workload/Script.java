// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.workload;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.jangada.checker.history.Bytes;
import io.jangada.checker.history.KeyRange;
import io.jangada.checker.history.Request;
import io.jangada.checker.history.Response;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.simulation.internal.check.CallChecks;
import io.jangada.simulation.internal.client.Client;
import io.jangada.simulation.internal.client.Recorder;
import io.jangada.simulation.internal.client.Reply;
import io.jangada.simulation.internal.kit.Stage;
import io.jangada.simulation.internal.seed.Chance;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The steps from which a workload builds the jobs of one client. */
public record Script(Stage stage, Recorder recorder, Client client) {
    /** The keys that begin with {@code prefix}, followed by letters or digits. */
    static KeyRange under(String prefix) {
        return new KeyRange(Bytes.utf8(prefix), Bytes.utf8(prefix + "~"));
    }

    /** The same script, for calls that may also end with {@code errors}. */
    Script expecting(EtcdError... errors) {
        return new Script(stage, recorder,
                client.expecting(Stream.of(errors).map(EtcdError::status).toList()));
    }

    Script expecting(Status error) {
        return new Script(stage, recorder, client.expecting(List.of(error)));
    }

    Script expectingIf(boolean isPossible, EtcdError error) {
        return isPossible ? expecting(error) : this;
    }

    Chance chance() {
        return stage.chance();
    }

    /** A positive number that no other call returns, in all likelihood. */
    long unique() {
        return 1 + chance().below(Long.MAX_VALUE);
    }

    Request.Put put(String key, int paddingBytes, long lease) {
        return new Request.Put(Bytes.utf8(key), Bytes.utf8(unique() + "x".repeat(paddingBytes)),
                lease, false);
    }

    Request.Txn batch(String prefix, int count, int paddingBytes, long lease) {
        return new Request.Txn(List.of(), IntStream
                .range(0, count).<Request.Op>mapToObj(i -> put(prefix + i, paddingBytes, lease))
                .toList(), List.of());
    }

    void send(Request request, Consumer<Response> then) {
        recorder.send(client, request, then);
    }

    Job send(Supplier<Request> request) {
        return done -> send(request.get(), _ -> done.run());
    }

    /** A call that changes no key. Only its status is checked. */
    <Q extends Message, R> Job call(MethodDescriptor<Q, R> method, Q request) {
        return done -> client.call(method, request, _ -> done.run());
    }

    /** A call that changes no key. {@code check} gets its result. */
    <Q extends Message, R> Job call(MethodDescriptor<Q, R> method, Q request,
            Consumer<Reply<R>> check) {
        return done -> client.call(method, request, check.andThen(_ -> done.run()));
    }

    /** A call that changes no key. If it succeeds, it must have one response that {@code isRight}. */
    <Q extends Message, R> Job ask(MethodDescriptor<Q, R> method, Q request, Predicate<R> isRight) {
        return call(method, request, reply -> checkAnswer(
                !reply.isOk() || (reply.messages().size() == 1 && isRight.test(reply.value())),
                method, reply.messages()));
    }

    void checkAnswer(boolean isRight, MethodDescriptor<?, ?> method, Object answer) {
        if (!isRight) {
            throw stage.broken("a response fits its request",
                    method.getBareMethodName() + " of client " + client.id() + " got " + answer);
        }
    }

    /** Retries a change of users or roles until it succeeds, or finds that an earlier attempt has. */
    <Q extends Message, R> Job settle(MethodDescriptor<Q, R> method, Q request) {
        return done -> client.call(method, request, reply -> {
            if (CallChecks.isServed(reply.status())) {
                done.run();
            } else {
                Script again = expecting(EtcdError.USER_EXISTS, EtcdError.ROLE_EXISTS,
                        EtcdError.ROLE_NOT_FOUND);
                pause(Client.BACKOFF).then(again.settle(method, request)).start(done);
            }
        });
    }

    Job pause(Duration exactly) {
        return done -> stage.later(exactly, done);
    }

    Job sleep(Duration max) {
        return done -> stage.later(chance().span(Duration.ZERO, max), done);
    }

    /** Runs the job for a new lease, unless the grant fails. */
    Job withLease(Duration ttl, Function<Long, Job> job) {
        return done -> send(new Request.LeaseGrant(unique(), ttl.toSeconds()), response -> {
            if (response instanceof Response.LeaseGrant granted) {
                job.apply(granted.lease()).start(done);
            } else {
                done.run();
            }
        });
    }

    /** Retries until the lease is gone. */
    Job revoke(long lease) {
        return done -> send(new Request.LeaseRevoke(lease), response -> {
            if (response instanceof Response.Done
                    || response.equals(new Response.Refused(Response.Reason.LEASE_NOT_FOUND))) {
                done.run();
            } else {
                stage.later(Client.BACKOFF, () -> revoke(lease).start(done));
            }
        });
    }
}
