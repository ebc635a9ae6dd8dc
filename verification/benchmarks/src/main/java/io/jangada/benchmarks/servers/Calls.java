// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.servers;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.grpc.MethodDescriptor;
import io.jangada.api.etcd.HashKVRequest;
import io.jangada.api.etcd.HashKVResponse;
import io.jangada.api.etcd.MaintenanceGrpc;
import io.jangada.api.etcd.StatusRequest;
import io.jangada.api.etcd.StatusResponse;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Iterator;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The gRPC calls to one member. It retries nothing: each error becomes an exception. Thread-safe: the event loop owns the connection. */
public final class Calls implements AutoCloseable {
    /** Ends a step that hangs. */
    public static final Duration PATIENCE = Duration.ofHours(2);
    /** The deadline of a load's requests. */
    private static final Duration DEADLINE = Duration.ofMinutes(5);

    private final EventLoop loop;
    private final Connection connection;
    private final Duration deadline;
    private final String token;

    /** Checks a response, on the event loop. */
    public interface Check {
        Check NONE = _ -> {};

        void accept(ByteBuffer response) throws IOException;
    }

    /** One request of a load. */
    public record Request<Q extends MessageLite>(MethodDescriptor<Q, ?> method, Q message,
            Check check) {}

    /** The requests that a load has completed, and the longest time that one took. */
    public record Totals(int count, long latencyNanosMax) {}

    /** Calls without a deadline or a token. */
    public Calls(EventLoop loop, Connection connection) {
        this(loop, connection, Duration.ZERO, "");
    }

    private Calls(EventLoop loop, Connection connection, Duration deadline, String token) {
        this.loop = loop;
        this.connection = connection;
        this.deadline = deadline;
        this.token = token;
    }

    /** Connects, and waits for the member's first response. */
    public static Calls open(EventLoop loop, int port, Certificates tls)
            throws IOException, InterruptedException {
        return new Calls(loop, new Connection(loop, port, tls)).served();
    }

    /** Waits for a response of the member, and returns this object. Closes the connection if the call fails. */
    public Calls served() throws IOException, InterruptedException {
        try {
            status();
            return this;
        } catch (IOException failed) {
            close();
            throw failed;
        }
    }

    /** Calls on the same connection, with a deadline for each unary call. */
    public Calls withDeadline(Duration value) {
        return new Calls(loop, connection, value, token);
    }

    /** Calls on the same connection, with an auth token. */
    public Calls withToken(String value) {
        return new Calls(loop, connection, deadline, value);
    }

    public StatusResponse status() throws IOException, InterruptedException {
        return call(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance());
    }

    public long revision() throws IOException, InterruptedException {
        return status().getHeader().getRevision();
    }

    /** Begins to hash the whole history. */
    public Future<HashKVResponse> hash() {
        return begin(MaintenanceGrpc.getHashKVMethod(), HashKVRequest.getDefaultInstance());
    }

    public <Q extends MessageLite, R> R call(MethodDescriptor<Q, R> method, Q request)
            throws IOException, InterruptedException {
        return await(begin(method, request));
    }

    public <Q extends MessageLite, R> Future<R> begin(MethodDescriptor<Q, R> method, Q request) {
        CompletableFuture<R> response = new CompletableFuture<>();
        Check parse = encoded -> response
                .complete(method.parseResponse(ByteString.copyFrom(encoded).newInput()));
        loop.execute(() -> send(new Request<>(method, request, parse), deadline, response,
                () -> {}));
        return response;
    }

    /** Begins a call of a streaming method with its first request. The caller closes the stream. */
    public <Q extends MessageLite, R> CallStream<Q, R> stream(MethodDescriptor<Q, R> method,
            Q request) {
        CallStream<Q, R> stream = new CallStream<>(loop, connection, method);
        loop.execute(() -> {
            connection.useToken(token);
            stream.begin(request);
        });
        return stream;
    }

    /** Sends {@code requests} with {@code clientCount} in flight, until the first error. The event loop calls the iterator. */
    public Totals load(int clientCount, Iterator<? extends Request<?>> requests)
            throws IOException, InterruptedException {
        Load load = new Load(clientCount, requests);
        for (int client = 0; client < clientCount; client++) {
            loop.execute(load::next);
        }
        return await(load.result);
    }

    /** Belongs to the event loop. */
    private final class Load {
        private final CompletableFuture<Totals> result = new CompletableFuture<>();
        private final Iterator<? extends Request<?>> requests;
        private int clientCount;
        private int count;
        private long latencyNanosMax;

        Load(int clientCount, Iterator<? extends Request<?>> requests) {
            this.clientCount = clientCount;
            this.requests = requests;
        }

        void next() {
            if (!result.isDone() && requests.hasNext()) {
                long beginNanos = System.nanoTime();
                send(requests.next(), DEADLINE, result, () -> {
                    count++;
                    latencyNanosMax = Math.max(latencyNanosMax, System.nanoTime() - beginNanos);
                    next();
                });
            } else if (--clientCount == 0) {
                result.complete(new Totals(count, latencyNanosMax));
            }
        }
    }

    private <Q extends MessageLite> void send(Request<Q> request, Duration timeout,
            CompletableFuture<?> failing, Runnable succeeded) {
        connection.useDeadline(timeout);
        connection.useToken(token);
        connection.call(request.method(), request.message(), new Connection.Listener() {
            @Override
            public void message(ByteBuffer encoded) throws IOException {
                request.check().accept(encoded);
            }

            @Override
            public void ended(boolean isOk) {
                if (isOk) {
                    succeeded.run();
                } else {
                    failing.completeExceptionally(
                            new IOException(request.method().getBareMethodName() + " failed: "
                                    + connection.firstFailure().orElse(
                                            "the member closed the stream or the connection")));
                }
            }
        });
    }

    public static <R> R await(Future<R> result) throws IOException, InterruptedException {
        try {
            return result.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException failed) {
            throw new IOException(
                    Objects.requireNonNullElse(failed.getCause(), failed).getMessage(), failed);
        } catch (TimeoutException hung) {
            throw new IOException("no result after " + PATIENCE.toMinutes() + " minutes",
                    hung);
        }
    }

    @Override
    public void close() {
        connection.close();
    }
}
