// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.jangada.api.etcd.AuthGrpc;
import io.jangada.api.etcd.AuthenticateRequest;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.simulation.internal.kit.Stage;
import io.jangada.simulation.internal.seed.Chance;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Headers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A client that knows all members, like etcd's. It uses one connection until that closes or gets a GOAWAY. It logs in when a member asks for
 * that, and then retries the call. Otherwise it retries only calls that no member has seen.
 */
public final class Client {
    /** The pause before a retry. */
    public static final Duration BACKOFF = Duration.ofMillis(50);
    /** A linearizable read of a key that no client writes. */
    public static final RangeRequest PROBE = RangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("health")).build();
    /** At a deadline, a server resets the stream. It sends a status if the call arrives too late. */
    private static final List<Status> EXPIRED = List.of(
            Connection.statusOfReset(Http2Error.CANCEL.code()),
            Status.DEADLINE_EXCEEDED.withDescription("context deadline exceeded"));
    /** Faster retries would use up a rate limit, and leave nothing for the streams that follow them. */
    private static final Duration RATE_BACKOFF = Duration.ofSeconds(1);
    private static final Duration PATIENCE_MAX = Duration.ofMillis(40);
    private static final List<EtcdError> NEEDS_LOGIN = List.of(EtcdError.USER_EMPTY,
            EtcdError.INVALID_AUTH_TOKEN, EtcdError.AUTH_OLD_REVISION);

    private final Stage stage;
    private final long id;
    private final String user;
    private final Session session;
    private final List<Status> expected;

    /** The state that a client shares with the results of {@link #expecting}. */
    private static final class Session {
        final List<Connection> connections = new ArrayList<>();
        String token = "";
        boolean isImpatient;
    }

    /** The password of {@code user} is its name. */
    public Client(Stage stage, long id, String user) {
        this(stage, id, user, new Session(), List.of());
    }

    private Client(Stage stage, long id, String user, Session session, List<Status> expected) {
        this.stage = stage;
        this.id = id;
        this.user = user;
        this.session = session;
        this.expected = expected;
    }

    /** The same client, for calls that may also end with {@code errors}. */
    public Client expecting(List<Status> errors) {
        return new Client(stage, id, user, session,
                Stream.concat(expected.stream(), errors.stream()).toList());
    }

    /** The client's number in the history and in the trace. */
    public long id() {
        return id;
    }

    /** The name with which the client logs in. */
    public String user() {
        return user;
    }

    /** From now on, some unary calls have a short deadline, and the client cancels some others. */
    public void becomeImpatient() {
        session.isImpatient = true;
    }

    /** Drops the end of the token, as a careless copy does. */
    public void truncateToken() {
        session.token = session.token.substring(0,
                stage.chance().between(1, session.token.length() - 1));
    }

    /** Closes all connections. */
    public void close() {
        session.connections.forEach(Connection::close);
    }

    /** Begins a streaming call. A unary call comes first, so that the stream has a valid token. */
    public <Q extends Message, R> void open(MethodDescriptor<Q, R> method,
            Consumer<Call<Q, R>> opened) {
        insist(KVGrpc.getRangeMethod(), PROBE, _ -> openAtOnce(method, opened));
    }

    /** Begins a streaming call with the token that the client has, if any. */
    public <Q extends Message, R> void openAtOnce(MethodDescriptor<Q, R> method,
            Consumer<Call<Q, R>> opened) {
        connect(connection -> opened
                .accept(connection.open(method, metadata(stage.chance().once(2)), expected)));
    }

    /** Like {@link #open}, with a deadline that only the server enforces. */
    public <Q extends Message, R> void openFor(Duration timeout, MethodDescriptor<Q, R> method,
            Consumer<Call<Q, R>> opened) {
        insist(KVGrpc.getRangeMethod(), PROBE, _ -> connect(
                connection -> opened.accept(timed(connection, method, timeout))));
    }

    private <Q extends Message, R> Call<Q, R> timed(Connection connection,
            MethodDescriptor<Q, R> method, Duration timeout) {
        return connection.open(method,
                metadata(true).add("grpc-timeout", timeout.toNanos() / 1_000 + "u"),
                expecting(EXPIRED).expected);
    }

    /** Retries an idempotent call until it succeeds. */
    public <Q extends Message, R> void insist(MethodDescriptor<Q, R> method, Q request,
            Consumer<R> then) {
        call(method, request, reply -> {
            if (reply.isOk()) {
                then.accept(reply.value());
            } else {
                boolean isLimited = reply.is(EtcdError.TOO_MANY_REQUESTS)
                        && stage.explains(EtcdError.TOO_MANY_REQUESTS, stage.nanos());
                stage.later(isLimited ? RATE_BACKOFF : BACKOFF,
                        () -> insist(method, request, then));
            }
        });
    }

    /** Makes a unary call. */
    public <Q extends Message, R> void call(MethodDescriptor<Q, R> method, Q request,
            Consumer<? super Reply<R>> then) {
        call(method, request, () -> {}, then);
    }

    /** The same, and runs {@code beforeAttempt} before the call and before each retry. */
    public <Q extends Message, R> void call(MethodDescriptor<Q, R> method, Q request,
            Runnable beforeAttempt, Consumer<? super Reply<R>> then) {
        beforeAttempt.run();
        callOnce(method, request, reply -> {
            if (reply.status().equals(Connection.UNPROCESSED)) {
                call(method, request, beforeAttempt, then);
            } else if (NEEDS_LOGIN.stream().anyMatch(reply::is)) {
                logIn(() -> call(method, request, beforeAttempt, then));
            } else {
                then.accept(reply);
            }
        });
    }

    /** Makes a unary call, without a login or a retry. */
    public <Q extends Message, R> void callOnce(MethodDescriptor<Q, R> method, Q request,
            Consumer<Reply<R>> then) {
        connect(connection -> attempt(connection, method, request, then));
    }

    private <Q extends Message, R> void attempt(Connection connection,
            MethodDescriptor<Q, R> method, Q request, Consumer<Reply<R>> then) {
        Chance chance = stage.chance();
        boolean givesUp = session.isImpatient && chance.once(4);
        boolean hasDeadline = givesUp && chance.once(2);
        Duration patience = chance.span(Duration.ZERO, PATIENCE_MAX);
        Call<Q, R> call = hasDeadline
                ? timed(connection, method, patience)
                : connection.open(method, metadata(false), expected);
        List<R> messages = new ArrayList<>();
        call.listen(messages::add, status -> {
            stage.tell("client " + id + ": " + method.getBareMethodName() + " " + status.getCode()
                    + " " + status.getDescription());
            then.accept(new Reply<>(status, messages));
        });
        call.send(request);
        if (givesUp && !hasDeadline) {
            stage.later(patience, call::cancel);
        }
    }

    /** Gets a new token. */
    public void logIn(Runnable then) {
        insist(AuthGrpc.getAuthenticateMethod(),
                AuthenticateRequest.newBuilder().setName(user).setPassword(user).build(),
                response -> {
                    session.token = response.getToken();
                    then.run();
                });
    }

    /** A call that needs a leader fails during a leadership transfer, as in etcd. */
    private Http2Headers metadata(boolean needsLeader) {
        Http2Headers headers = new DefaultHttp2Headers();
        if (needsLeader) {
            headers.add("hasleader", "true");
        }
        return session.token.isEmpty() ? headers : headers.add("token", session.token);
    }

    private void connect(Consumer<Connection> then) {
        List<Connection> connections = session.connections;
        if (connections.isEmpty() || connections.getLast().isOver()) {
            connections.add(new Connection(stage, stage.dial(id),
                    stage.chance().oneOf(List.of(16 << 10, 64 << 10, 1 << 20))));
        }
        if (connections.getLast().isReady()) {
            then.accept(connections.getLast());
        } else {
            stage.later(BACKOFF, () -> connect(then));
        }
    }
}
