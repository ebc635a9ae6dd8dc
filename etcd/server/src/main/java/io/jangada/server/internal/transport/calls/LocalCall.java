// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.calls;

import com.google.protobuf.Message;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.StatusException;
import io.jangada.server.internal.auth.CertificateUser;
import io.jangada.server.internal.auth.ConsoleCertificate;
import io.jangada.server.internal.call.LongAnswer;
import io.jangada.server.internal.scheduler.Lane;
import io.jangada.server.internal.scheduler.Ticket;
import io.jangada.server.internal.scheduler.Turn;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.util.concurrent.EventExecutor;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A call of the JSON API. To its service it looks like a call of gRPC. The thread that answers prints the responses, so that the ticket
 * counts their text while the service still has its turn. Only a long response is printed later, by {@link JsonParts}.
 *
 * <p>The caller uses this class on the loop. It owns the ticket, and closes it after the last byte.
 */
public final class LocalCall<A, B> extends ServedCall<A, B> {
    /** A method's only response is printed as a whole if its encoding is no longer. */
    private static final int WHOLE_BYTES_MAX = 64 << 10;

    private final MethodDescriptor<Message, Message> callersMethod;
    private final EventExecutor loop;
    private final Requests requests;
    private final JsonSink sink;
    /** The text of a streamed answer that the socket has not taken yet. */
    private final AtomicLong waitingBytes = new AtomicLong();
    /** Written while the call starts. */
    private int readyBytes = Lane.SMALL_BYTES_MAX;
    private boolean isInResponse;
    // These belong to the thread that answers.
    private @Nullable Message heldMessage;
    private @Nullable LongAnswer longAnswer;
    private int sent;

    /** The requests of a client. Belongs to the loop. */
    public interface Requests {
        /**
         * Takes the next request; null if none has arrived.
         *
         * @throws StatusException if it is malformed or too large
         */
        @Nullable
        Message take() throws StatusException;

        /** Whether the client has sent its last request, and all are taken. */
        boolean areOver();
    }

    /**
     * The client for which this process makes a call.
     *
     * @param channel its connection, whose loop owns the call
     * @param timeoutNanos 0 for a call without a deadline
     */
    public record Origin(Channel channel, Metadata metadata, long timeoutNanos, Ticket ticket,
            Requests requests, JsonSink sink) {
        private OptionalLong timeout() {
            return timeoutNanos == 0 ? OptionalLong.empty() : OptionalLong.of(timeoutNanos);
        }
    }

    private LocalCall(Services services, ServerMethodDefinition<A, B> method,
            MethodDescriptor<Message, Message> callersMethod, Origin origin) {
        super(method,
                attributes(origin),
                origin.channel.eventLoop(), services.tracer(callersMethod, origin.metadata),
                services.root());
        this.callersMethod = callersMethod;
        this.loop = origin.channel.eventLoop();
        this.requests = origin.requests;
        this.sink = origin.sink;
    }

    private static Attributes attributes(Origin origin) {
        Attributes plain = ConsoleCertificate.told(Attributes.newBuilder()
                .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, origin.channel.remoteAddress()).build(),
                origin.metadata);
        String name = ClientChannel.commonName(origin.channel);
        return name.isEmpty() ? plain : CertificateUser.addForGateway(plain, name);
    }

    /** Starts a call. The sink gets nothing before this method has returned. */
    public static LocalCall<?, ?> start(Services services,
            MethodDescriptor<Message, Message> method, Origin origin) {
        LocalCall<?, ?> call = new LocalCall<>(services,
                services.method(method.getFullMethodName()), method, origin);
        call.start(origin.metadata, origin.timeout(), origin.ticket);
        return call;
    }

    /** Tells the call that more requests have arrived. */
    public void receive() {
        requestsArrived();
    }

    /** Ends the call, whose client is gone. */
    public void cancel() {
        cancelled(Status.CANCELLED);
    }

    /** Ends the call, whose ticket the scheduler has closed. Nothing counts its text any more, so that text must not wait for the client. */
    public void refused() {
        if (isOver() || waitingBytes.get() > 0) {
            cancelled(refusal());
            sink.reset();
        } else {
            fail(refusal());
        }
    }

    /** Ends the call with {@code status}. Any thread. */
    public void failLater(Status status) {
        later(() -> fail(status));
    }

    /** Runs {@code action} when the call is over. */
    public void whenOver(Runnable action) {
        lifetime().addListener(_ -> action.run(), Runnable::run);
    }

    /* A marshaller that parses another one's stream of the same type takes the message itself. */
    @Override
    @Nullable
    A takeRequest() throws StatusException {
        Message request = requests.take();
        if (request == null) {
            return null;
        }
        tracer().inboundWireSize(request.getSerializedSize());
        return getMethodDescriptor().parseRequest(callersMethod.streamRequest(request));
    }

    @Override
    boolean areRequestsOver() {
        return requests.areOver();
    }

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public void sendMessage(B message) {
        if (callersMethod.getType().serverSendsOneMessage()) {
            heldMessage = (Message) message;
        } else if (isOpen()) {
            sendOneOfSeveral(print((Message) message));
        }
    }

    private void sendOneOfSeveral(ByteBuf text) {
        int bytes = text.readableBytes();
        Turn turn = ticket().sending(text.capacity());
        waitingBytes.addAndGet(bytes);
        write(() -> sink.message(text).addListener(done -> {
            turn.end();
            long left = waitingBytes.addAndGet(-bytes);
            if (done.isSuccess() && left < readyBytes && left + bytes >= readyBytes) {
                becameReady();
            }
        }));
    }

    @Override
    void sendEnd(Status status, Metadata trailers) {
        Message message = heldMessage;
        heldMessage = null;
        if (message == null || !status.isOk()) {
            write(() -> writeEnd(status));
        } else if (longAnswer != null) {
            write(inParts(message, longAnswer)::pull);
        } else if (message.getSerializedSize() > WHOLE_BYTES_MAX) {
            inParts(message, new JsonParts.Whole(message.toByteString())).pull();
        } else {
            ByteBuf text = print(message);
            var _ = ticket().sending(text.capacity()); // It ends with the ticket.
            write(() -> {
                completed(status);
                sink.only(text);
            });
        }
    }

    private ByteBuf print(Message message) {
        trace(message.getSerializedSize());
        return JsonPrinter.print(callersMethod, message);
    }

    private JsonParts inParts(Message ofType, LongAnswer answer) {
        trace(answer.bytes());
        return new JsonParts(this, loop, ofType.getDescriptorForType(), answer);
    }

    private void trace(int responseBytes) {
        tracer().outboundMessage(sent++);
        tracer().outboundWireSize(responseBytes);
    }

    /* The text is on the heap, so a dropped task has nothing to release. A call whose ticket is closed is about to end. */
    private void write(Runnable writing) {
        later(() -> {
            if (!isOver() && !ticket().isClosed()) {
                writing.run();
            }
        });
    }

    ChannelFuture writePart(ByteBuf text) {
        isInResponse = true;
        return sink.part(text);
    }

    void writeEnd(Status status) {
        completed(status);
        if (status.isOk()) {
            sink.end();
        } else {
            sink.failed(status);
        }
    }

    @Override
    void sendFailure(Status status) {
        later(isInResponse ? sink::reset : () -> sink.failed(status));
    }

    @Override
    void release() {}

    @Override
    public void replaceMessage(LongAnswer answer) {
        longAnswer = answer;
    }

    @Override
    public void reset() {
        write(() -> {
            cancelled(Status.INTERNAL);
            sink.reset();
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
}
