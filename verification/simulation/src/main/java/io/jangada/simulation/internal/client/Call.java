// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.jangada.simulation.internal.check.CallChecks;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.Http2Headers;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One gRPC call. While it is paused, its flow-control window stays closed. */
public final class Call<Q extends Message, R> {
    private static final int PREFIX_BYTES = 5;

    private final Connection connection;
    private final MethodDescriptor<Q, R> method;
    private final CallChecks checks;
    private final int stream;
    private Consumer<R> onMessage = _ -> {};
    private Consumer<Status> onEnd = _ -> {};
    private ByteString unread = ByteString.EMPTY;
    private int unconsumedBytes;
    private @Nullable Status trailers;
    private boolean isPaused;
    private boolean hasEnded;

    Call(Connection connection, MethodDescriptor<Q, R> method, Http2Headers metadata,
            CallChecks checks) {
        this.connection = connection;
        this.method = method;
        this.checks = checks;
        stream = connection.begin(this,
                metadata.method("POST").scheme("http").authority("etcd")
                        .path("/" + method.getFullMethodName())
                        .add("content-type", "application/grpc").add("te", "trailers"));
    }

    /** Sets the receivers. {@code end} runs once, after the last message. */
    public void listen(Consumer<R> message, Consumer<Status> end) {
        onMessage = message;
        onEnd = end;
    }

    /** Sends a request, unless the call has ended. */
    public void send(Q request) {
        byte[] bytes = request.toByteArray();
        connection.send(
                stream, Unpooled.buffer(PREFIX_BYTES + bytes.length).writeByte(0)
                        .writeInt(bytes.length).writeBytes(bytes),
                method.getType().clientSendsOneMessage());
    }

    /** Reads nothing until {@link #resume}. */
    public void pause() {
        isPaused = true;
    }

    /** Reads on. */
    public void resume() {
        isPaused = false;
        read();
    }

    /** Resets the stream, unless the call has ended. */
    public void cancel() {
        connection.reset(stream);
        end(Status.CANCELLED);
    }

    void received(ByteString bytes) {
        unread = unread.concat(bytes);
        unconsumedBytes += bytes.size();
        read();
    }

    void closed(Status status) {
        if (!status.equals(Connection.UNPROCESSED)) {
            checks.ended(status);
        }
        trailers = status;
        read();
    }

    private void read() {
        while (!isPaused && !hasEnded) {
            connection.consume(stream, unconsumedBytes);
            unconsumedBytes = 0;
            int end = PREFIX_BYTES + (unread.size() < PREFIX_BYTES
                    ? 0
                    : unread.substring(1, PREFIX_BYTES).asReadOnlyByteBuffer().getInt());
            if (unread.size() < end) {
                if (trailers != null) {
                    end(trailers);
                }
                return;
            }
            R message = method.parseResponse(unread.substring(PREFIX_BYTES, end).newInput());
            unread = unread.substring(end);
            onMessage.accept(message);
        }
    }

    private void end(Status status) {
        if (!hasEnded) {
            hasEnded = true;
            onEnd.accept(status);
        }
    }
}
