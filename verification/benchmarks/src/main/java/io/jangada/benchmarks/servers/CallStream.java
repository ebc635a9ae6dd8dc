// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.servers;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.grpc.MethodDescriptor;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/** An open call of a streaming method. For one thread at a time, which must keep up with the responses. */
public final class CallStream<Q extends MessageLite, R> implements AutoCloseable {
    private final EventLoop loop;
    private final Connection connection;
    private final MethodDescriptor<Q, R> method;
    private final BlockingQueue<Item<R>> received = new LinkedBlockingQueue<>();
    /** Belongs to the event loop. */
    private int id;

    /** A response, or the end of the call. */
    private interface Item<R> {
        Optional<R> get() throws IOException;
    }

    CallStream(EventLoop loop, Connection connection, MethodDescriptor<Q, R> method) {
        this.loop = loop;
        this.connection = connection;
        this.method = method;
    }

    /** Call it on the event loop. */
    void begin(Q request) {
        id = connection.call(method, request, new Connection.Listener() {
            @Override
            public void message(ByteBuffer encoded) {
                R response = method.parseResponse(ByteString.copyFrom(encoded).newInput());
                received.add(() -> Optional.of(response));
            }

            @Override
            public void ended(boolean isOk) {
                String reason = connection.firstFailure()
                        .orElse("the member closed the stream or the connection");
                received.add(isOk ? Optional::empty : () -> {
                    throw new IOException(method.getBareMethodName() + " failed: " + reason);
                });
            }
        });
    }

    /** Sends another request. */
    public void send(Q request) {
        loop.execute(() -> connection.send(id, request));
    }

    /** Waits for the next response. Throws if the call ends instead. */
    public R next() throws IOException, InterruptedException {
        return nextOrEnd()
                .orElseThrow(() -> new IOException(method.getBareMethodName() + " ended early"));
    }

    /** Waits for the next response, or for the call's successful end. */
    public Optional<R> nextOrEnd() throws IOException, InterruptedException {
        return received.take().get();
    }

    /** Cancels the call, unless it has ended. */
    @Override
    public void close() {
        loop.execute(() -> connection.cancel(id));
    }
}
