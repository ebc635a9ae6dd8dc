// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.jangada.api.etcd.AuthGrpc;
import io.jangada.api.etcd.AuthenticateRequest;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.server.error.EtcdError;
import io.jangada.simulation.internal.check.CallChecks;
import io.jangada.simulation.internal.kit.Stage;
import io.jangada.simulation.internal.seed.Chance;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Headers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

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
    private static final Duration PATIENCE_MAX = Duration.ofMillis(40);
    private static final List<EtcdError> NEEDS_LOGIN = List.of(EtcdError.USER_EMPTY,
            EtcdError.INVALID_AUTH_TOKEN, EtcdError.AUTH_OLD_REVISION);

    private final Stage stage;
    private final long id;
    private final String user;
    private final List<Connection> connections = new ArrayList<>();
    private String token = "";
    private boolean isImpatient;

    /** The password of {@code user} is its name. */
    public Client(Stage stage, long id, String user) {
        this.stage = stage;
        this.id = id;
        this.user = user;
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
        isImpatient = true;
    }

    /** Drops the end of the token, as a careless copy does. */
    public void truncateToken() {
        token = token.substring(0, stage.chance().between(1, token.length() - 1));
    }

    /** Closes all connections. */
    public void close() {
        connections.forEach(Connection::close);
    }

    /** Begins a streaming call. A unary call comes first, so that the stream has a valid token. */
    public <Q extends Message, R> void open(MethodDescriptor<Q, R> method,
            Consumer<Call<Q, R>> opened) {
        insist(KVGrpc.getRangeMethod(), PROBE, ignored -> openAtOnce(method, opened));
    }

    /** Begins a streaming call with the token that the client has, if any. */
    public <Q extends Message, R> void openAtOnce(MethodDescriptor<Q, R> method,
            Consumer<Call<Q, R>> opened) {
        connect(connection -> opened
                .accept(new Call<>(connection, method, metadata(stage.chance().once(2)))));
    }

    /** Retries an idempotent call until it succeeds. */
    public <Q extends Message, R> void insist(MethodDescriptor<Q, R> method, Q request,
            Consumer<R> then) {
        call(method, request, reply -> {
            if (reply.isOk()) {
                then.accept(reply.value());
            } else {
                stage.later(BACKOFF, () -> insist(method, request, then));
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
        long callNanos = stage.nanos();
        boolean givesUp = isImpatient && chance.once(4);
        boolean hasDeadline = givesUp && chance.once(2);
        Duration patience = chance.span(Duration.ZERO, PATIENCE_MAX);
        Call<Q, R> call = new Call<>(connection, method,
                hasDeadline
                        ? metadata(true).add("grpc-timeout", patience.toNanos() + "n")
                        : metadata(false));
        List<R> messages = new ArrayList<>();
        call.listen(messages::add, status -> {
            stage.tell("client " + id + ": " + method.getBareMethodName() + " " + status.getCode()
                    + " " + status.getDescription());
            if (!givesUp && !status.equals(Connection.UNPROCESSED)) {
                CallChecks.ended(stage, method, callNanos, status);
            }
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
                    token = response.getToken();
                    then.run();
                });
    }

    /** A call that needs a leader fails during a leadership transfer, as in etcd. */
    private Http2Headers metadata(boolean needsLeader) {
        Http2Headers headers = new DefaultHttp2Headers();
        if (needsLeader) {
            headers.add("hasleader", "true");
        }
        return token.isEmpty() ? headers : headers.add("token", token);
    }

    private void connect(Consumer<Connection> then) {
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
