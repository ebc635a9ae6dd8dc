// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport;

import io.grpc.Metadata;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.StatusException;
import io.jangada.server.answer.LongAnswer;
import io.jangada.server.answer.internal.AnswerStream;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A call on a stream of HTTP/2. The thread that answers encodes the messages, and the loop writes them. An answer of one message reaches
 * the loop as a single task, when the service closes the call.
 */
final class Http2Call<A, B> extends ServedCall<A, B> implements AnswerStream.Transport {
    private static final int READY_BYTES_DEFAULT = 32 << 10;

    private final Http2Calls connection;
    private final Frames frames;
    private final Http2Stream stream;
    private final RequestBytes requests;
    private final boolean acceptsGzip;
    /** The bytes of a streamed answer that the socket has not taken yet. */
    private final AtomicLong waitingBytes = new AtomicLong();
    /** Written while the call starts. */
    private int readyBytes = READY_BYTES_DEFAULT;
    /** Whether the loop has begun to write the end of the answer, or a long answer before it. */
    private boolean isEnding;

    // These belong to the thread that answers. When it closes the call, it hands them to the loop.
    private @Nullable Http2Headers heldHead;
    private @Nullable B heldMessage;
    private @Nullable LongAnswer longAnswer;
    private boolean isGzip;
    private boolean compresses = true;
    private int sent;

    Http2Call(Http2Calls connection, Http2Stream stream, ServerMethodDefinition<A, B> method,
            CallRequest request) {
        super(method, connection.attributes(), connection.frames().loop(),
                connection.services().tracer(method.getMethodDescriptor(), request.metadata()),
                request.lifetime(connection.services().root(), connection.frames().loop()));
        this.connection = connection;
        this.frames = connection.frames();
        this.stream = stream;
        this.requests = new RequestBytes(connection.messageBytesMax(), request.isGzip());
        this.acceptsGzip = request.acceptsGzip();
    }

    /** Takes the data of a frame. */
    void receive(ByteBuf data, boolean isLast) {
        if (isOver()) {
            frames.consume(stream, 0);
            return;
        }
        requests.add(data, isLast);
        requestsArrived();
        requests.keepRest(frames.allocator());
    }

    /* The client gets its window back only while the service asks for requests. Until then, further ones wait at the client. */
    @Override
    @Nullable
    A takeRequest() throws StatusException {
        int before = requests.count();
        A request = requests.take(getMethodDescriptor().getRequestMarshaller());
        if (request != null) {
            tracer().inboundWireSize(before - requests.count() - Messages.PREFIX_BYTES);
        }
        frames.consume(stream, request == null ? 0 : requests.count());
        return request;
    }

    @Override
    boolean areRequestsOver() {
        return requests.areOver();
    }

    @Override
    public void sendHeaders(Metadata metadata) {
        Http2Headers head = CallHeaders.head(metadata, isGzip);
        if (getMethodDescriptor().getType().serverSendsOneMessage()) {
            heldHead = head;
        } else if (isOpen()) {
            write(Unpooled.EMPTY_BUFFER, () -> frames.head(stream, head));
        }
    }

    @Override
    public void sendMessage(B message) {
        if (getMethodDescriptor().getType().serverSendsOneMessage()) {
            heldMessage = message;
        } else if (isOpen()) {
            ByteBuf encoded = encode(message);
            int bytes = encoded.readableBytes();
            waitingBytes.addAndGet(bytes);
            write(encoded, () -> frames.data(stream, encoded)
                    .addListener(done -> written(bytes, done.isSuccess())));
        }
    }

    private void written(int bytes, boolean isSuccess) {
        long before = waitingBytes.getAndAdd(-bytes);
        if (isSuccess && before >= readyBytes && before - bytes < readyBytes) {
            becameReady();
        }
    }

    private ByteBuf encode(B message) {
        ByteBuf encoded;
        try {
            encoded = Messages.encode(getMethodDescriptor().getResponseMarshaller(), message,
                    isGzip && compresses, frames.allocator());
        } catch (OutOfMemoryError noDirectMemory) {
            reset(); // Otherwise the client would wait for ever, or miss this message.
            throw noDirectMemory;
        }
        tracer().outboundMessage(sent++);
        tracer().outboundWireSize(encoded.readableBytes() - Messages.PREFIX_BYTES);
        return encoded;
    }

    /** Runs {@code writing} on the loop, which releases {@code data}. If the call is over by then, this only releases them. */
    private void write(ByteBuf data, Runnable writing) {
        boolean isQueued = later(() -> {
            if (isOver()) {
                data.release();
            } else {
                writing.run();
            }
        });
        if (!isQueued) {
            data.release();
        }
    }

    @Override
    void sendEnd(Status status, Metadata trailers) {
        B message = heldMessage;
        heldMessage = null; // The call exists until the client has read the answer.
        LongAnswer parts = message == null ? null : longAnswer;
        ByteBuf encoded = message == null || parts != null
                ? Unpooled.EMPTY_BUFFER
                : encode(message);
        write(encoded, () -> {
            isEnding = true;
            if (heldHead != null) {
                frames.head(stream, heldHead);
            }
            if (parts != null) {
                beginLong(parts, () -> writeEnd(status, trailers));
                return;
            }
            if (encoded.isReadable()) {
                frames.data(stream, encoded);
            }
            writeEnd(status, trailers);
        });
    }

    private void beginLong(LongAnswer answer, Runnable end) {
        tracer().outboundMessage(sent++);
        tracer().outboundWireSize(answer.bytes());
        connection.longAnswerBegins(stream);
        new AnswerParts(frames, stream, answer, end).begin();
    }

    private void writeEnd(Status status, Metadata trailers) {
        frames.end(stream,
                stream.isHeadersSent()
                        ? CallHeaders.end(status, trailers)
                        : CallHeaders.onlyEnd(HttpResponseStatus.OK, status, trailers),
                written -> {
                    if (written.isSuccess()) {
                        completed(status);
                    } else {
                        cancelled(Status.CANCELLED);
                    }
                });
    }

    /* A status would wait behind the data that the client has not read, and nothing counts their memory any more. */
    @Override
    void sendFailure(Status status) {
        if (isEnding || frames.isWaiting(stream)) {
            frames.reset(stream, Http2Error.CANCEL);
        } else {
            writeEnd(status, new Metadata());
        }
    }

    @Override
    void release() {
        requests.release();
        frames.consume(stream, 0);
    }

    @Override
    public void replaceMessage(LongAnswer answer) {
        longAnswer = answer;
    }

    @Override
    public void reset() {
        write(Unpooled.EMPTY_BUFFER, () -> {
            cancelled(Status.INTERNAL);
            frames.reset(stream, Http2Error.INTERNAL_ERROR);
        });
    }

    @Override
    public boolean isReady() {
        return isOpen() && waitingBytes.get() < readyBytes;
    }

    @Override
    public void setOnReadyThreshold(int bytes) {
        readyBytes = bytes;
    }

    @Override
    public void setCompression(String name) {
        isGzip = acceptsGzip && name.equals(CallHeaders.GZIP);
    }

    @Override
    public void setMessageCompression(boolean isOn) {
        compresses = isOn;
    }
}
