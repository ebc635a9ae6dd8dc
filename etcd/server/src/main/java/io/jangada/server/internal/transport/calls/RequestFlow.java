// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.calls;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusException;
import io.jangada.server.internal.methods.MethodTable;
import io.jangada.server.internal.scheduler.Lane;
import io.jangada.server.internal.scheduler.Turn;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http2.Http2Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lets the requests of a stream in, and counts their memory. The client gets its window back only while the service asks for a request. For
 * a large request, the call also needs a turn. Until then, the rest waits at the client. Belongs to the connection's loop.
 */
final class RequestFlow<A> {
    private final Http2Call<A, ?> call;
    private final Frames frames;
    private final Http2Stream stream;
    private final RequestBytes bytes;
    /** The turn for the request that is arriving. */
    private @Nullable Turn turn;
    private boolean waitsForTurn;
    private boolean hasOnlyRequest;
    /** The memory of {@link #bytes} that the ticket counts outside a turn. */
    private int heldBytes;

    RequestFlow(Http2Call<A, ?> call, Frames frames, Http2Stream stream, RequestBytes bytes) {
        this.call = call;
        this.frames = frames;
        this.stream = stream;
        this.bytes = bytes;
    }

    /** Takes the data of a frame. */
    void receive(ByteBuf data, boolean isLast) {
        call.ticket().received(data.readableBytes());
        bytes.add(data, isLast);
        call.requestsArrived();
        bytes.keepRest(frames.allocator());
        countBuffer();
    }

    /** See {@link ServedCall#takeRequest}. */
    @Nullable
    A take() throws StatusException {
        int neededBytes = bytes.nextPlainBytes();
        if (neededBytes > Lane.SMALL_BYTES_MAX && !hasTurn(neededBytes)) {
            return null;
        }
        int before = bytes.count();
        ByteString plain = bytes.take();
        if (plain == null) {
            frames.consume(stream, 0);
            return null;
        }
        A request = RequestParser.parse(call, plain);
        call.tracer().inboundWireSize(before - bytes.count() - Messages.PREFIX_BYTES);
        countRequest(plain.size());
        countBuffer();
        frames.consume(stream, bytes.count());
        return request;
    }

    private boolean hasTurn(int neededBytes) throws StatusException {
        if (hasOnlyRequest) { // The call might wait for its own turn.
            throw Status.INTERNAL
                    .withDescription("the method takes only one request, but the client sent more")
                    .asException();
        }
        if (turn == null && !waitsForTurn) {
            waitsForTurn = true;
            call.ticket().ask(Lane.LARGE_REQUESTS, neededBytes, frames.loop(),
                    given -> call.later(() -> letIn(given)));
        }
        return turn != null;
    }

    private void letIn(Turn given) {
        if (call.isOpen()) {
            waitsForTurn = false;
            turn = given;
            frames.invite(stream, bytes.missingBytes());
            countBuffer();
            call.requestsArrived();
        }
    }

    /* A call of KV keeps its turn until it proposes, so that further requests wait at their clients. Other calls, such as a campaign, may
     * last for ever. The service of a stream counts what it keeps of a request. */
    private void countRequest(int plainBytes) {
        MethodDescriptor<A, ?> method = call.getMethodDescriptor();
        hasOnlyRequest = method.getType().clientSendsOneMessage();
        Turn own = turn;
        turn = null;
        if (own != null && MethodTable.of(method).isKv()) {
            own.resize(plainBytes);
            own.arrived();
            return;
        }
        if (own != null) {
            own.end();
        }
        if (hasOnlyRequest) {
            call.ticket().hold(plainBytes);
        }
    }

    private void countBuffer() {
        int now = turn == null ? bytes.ownBytes() : 0;
        if (now != heldBytes) {
            call.ticket().hold(now - heldBytes);
            heldBytes = now;
        }
    }

    boolean areOver() {
        return bytes.areOver();
    }

    /** Drops all bytes. */
    void release() {
        bytes.release();
        frames.consume(stream, 0);
    }
}
