// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.calls;

import com.google.protobuf.MessageLite;
import io.grpc.Metadata;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.StatusException;
import io.jangada.server.internal.call.CacheMisses;
import io.jangada.server.internal.call.LongAnswer;
import io.jangada.server.internal.scheduler.Lane;
import io.jangada.server.internal.scheduler.Turn;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A call on a stream of HTTP/2. The thread that answers encodes the messages, and the loop writes them. An answer of one message reaches
 * the loop as a single task, when the service closes the call.
 */
final class Http2Call<A, B> extends ServedCall<A, B> {
    private static final Logger LOGGER = LoggerFactory.getLogger(Http2Call.class);
    private static final int READY_BYTES_DEFAULT = 32 << 10;
    /** An estimate of the objects with which a message waits in Netty. They outweigh a tiny message. */
    private static final int WRITE_BYTES = 256;
    /** A shorter message fits into one packet anyway. */
    private static final int GZIP_BYTES_MIN = 1 << 10;

    private final Http2Calls connection;
    private final Frames frames;
    private final Http2Stream stream;
    private final RequestFlow<A> requests;
    private final boolean acceptsGzip;
    private final boolean isAwaited;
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
    private boolean hasPlainHead;
    private boolean isGzip;
    private boolean compresses = true;
    private int sent;

    /** A message with its prefix, and the turn that counts its memory. */
    private record Encoded(ByteBuf data, Turn turn) {}

    Http2Call(Http2Calls connection, Http2Stream stream, ServerMethodDefinition<A, B> method,
            CallRequest request) {
        super(method, connection.attributes(), connection.frames().loop(),
                connection.services().tracer(method.getMethodDescriptor(), request.metadata()),
                connection.services().root());
        this.connection = connection;
        this.frames = connection.frames();
        this.stream = stream;
        this.requests = new RequestFlow<>(this, frames, stream,
                new RequestBytes(connection.messageBytesMax(), request.isGzip()));
        this.acceptsGzip = request.acceptsGzip();
        this.isGzip = request.isGzip(); // grpc-go answers with the compression of the request.
        this.isAwaited = OpenCalls.isAwaited(method.getMethodDescriptor());
        if (isAwaited) {
            OpenCalls.of(frames.channel()).add();
        }
    }

    /** Takes the data of a frame. */
    void receive(ByteBuf data, boolean isLast) {
        if (isOver() || ticket().isClosed()) {
            frames.consume(stream, 0);
            return;
        }
        requests.receive(data, isLast);
    }

    @Override
    @Nullable
    A takeRequest() throws StatusException {
        return requests.take();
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
            hasPlainHead = CallHeaders.isPlainHead(metadata, isGzip);
        } else if (isOpen()) {
            write(Unpooled.EMPTY_BUFFER, () -> frames.head(stream, head));
        }
    }

    @Override
    public void sendMessage(B message) {
        if (getMethodDescriptor().getType().serverSendsOneMessage()) {
            heldMessage = message;
        } else if (isOpen() && encode(message) instanceof Encoded(ByteBuf data, Turn turn)) {
            int bytes = data.readableBytes();
            waitingBytes.addAndGet(bytes);
            write(data, () -> frames.data(stream, data, ticket(), turn)
                    .addListener(done -> written(bytes, done.isSuccess())));
        }
    }

    private void written(int bytes, boolean isSuccess) {
        long before = waitingBytes.getAndAdd(-bytes);
        if (isSuccess && before >= readyBytes && before - bytes < readyBytes) {
            becameReady();
        }
    }

    /** Null if there is no memory for the message. The call then fails, and sends no later message. */
    private @Nullable Encoded encode(B message) {
        int bytes = message instanceof MessageLite sized ? sized.getSerializedSize() : 0;
        Turn turn = ticket().sending((long) bytes + WRITE_BYTES);
        if (ticket().isClosed()) {
            return null;
        }
        ByteBuf encoded;
        try {
            encoded = Messages.encode(getMethodDescriptor().getResponseMarshaller(), message,
                    isGzip && compresses && isWorthCompressing(bytes), frames.allocator());
        } catch (OutOfMemoryError noDirectMemory) {
            reset(); // Otherwise the client would wait for ever, or miss this message.
            LOGGER.warn(
                    "out of memory while encoding a response: dropped it, and reset the client's stream"
                            + " reason=\"{}\"",
                    noDirectMemory.getMessage());
            return null;
        }
        tracer().outboundMessage(sent++);
        tracer().outboundWireSize(encoded.readableBytes() - Messages.PREFIX_BYTES);
        return new Encoded(encoded, turn);
    }

    /* Each message has its own flag. A large one takes milliseconds, which only a reader thread can spare: all clients share the loops. */
    private boolean isWorthCompressing(int bytes) {
        return bytes >= GZIP_BYTES_MIN
                && (bytes <= Lane.SMALL_BYTES_MAX || (isScan() && !frames.loop().inEventLoop()));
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
        boolean isWhole = message != null && parts == null;
        Encoded encoded = message != null && isWhole ? encode(message) : null;
        if (ticket().isClosed() || (isWhole && encoded == null)) {
            if (encoded != null) {
                encoded.data.release();
            }
            return; // The call fails. The service's status would hide that a message is missing.
        }
        write(encoded == null ? Unpooled.EMPTY_BUFFER : encoded.data, () -> {
            isEnding = true;
            if (encoded != null && isShort(encoded.data, status, trailers)) {
                writeShort(encoded.data);
                return;
            }
            if (heldHead != null) {
                frames.head(stream, heldHead);
            }
            if (parts != null) {
                beginLong(parts, () -> writeEnd(status, trailers));
                return;
            }
            if (encoded != null) {
                frames.data(stream, encoded.data, ticket(), encoded.turn);
            }
            writeEnd(status, trailers);
        });
    }

    /* The headers of a short answer leave with its first byte. Without a window, they must leave alone (RFC 9113, 5.2.1). */
    private boolean isShort(ByteBuf data, Status status, Metadata trailers) {
        return hasPlainHead && CallHeaders.isPlainEnd(status, trailers)
                && data.readableBytes() <= ShortAnswer.BYTES_MAX && frames.hasWindow(stream);
    }

    /* The end of the call also ends the message's turn. */
    private void writeShort(ByteBuf data) {
        int bytes = data.readableBytes();
        connection.watchForStall(stream);
        frames.whole(stream, data, written -> {
            ticket().sent(written.isSuccess() ? bytes : 0);
            endWritten(Status.OK, written.isSuccess());
        });
    }

    private void beginLong(LongAnswer answer, Runnable end) {
        tracer().outboundMessage(sent++);
        tracer().outboundWireSize(answer.bytes());
        connection.watchForStall(stream);
        new AnswerParts(frames, stream, ticket(), answer, end).begin();
    }

    private void writeEnd(Status status, Metadata trailers) {
        frames.end(stream,
                stream.isHeadersSent()
                        ? CallHeaders.end(status, trailers)
                        : CallHeaders.onlyEnd(HttpResponseStatus.OK, status, trailers),
                written -> endWritten(status, written.isSuccess()));
    }

    private void endWritten(Status status, boolean isSuccess) {
        if (isSuccess) {
            completed(status);
        } else {
            cancelled(Status.CANCELLED);
        }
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

    /* The client's own timer runs too. After a reset, it reports the same error whichever is first (grpc-go: operateHeaders). */
    @Override
    void expire() {
        cancelled(EXPIRED);
        frames.reset(stream, Http2Error.CANCEL);
    }

    /** Ends the call, whose ticket the scheduler has closed. etcd's clients resume a watch after a reset, but not after a refusal. */
    void refused() {
        if (isEnding || frames.isWaiting(stream)
                || !getMethodDescriptor().getType().clientSendsOneMessage()) {
            reset();
        } else {
            fail(refusal());
        }
    }

    @Override
    void release() {
        requests.release();
        ticket().close();
        if (isAwaited) {
            OpenCalls.of(frames.channel()).remove();
        }
    }

    @Override
    public void replaceMessage(LongAnswer answer) {
        longAnswer = answer;
    }

    @Override
    public CacheMisses cacheMisses() {
        return connection.cacheMisses();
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
