// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport;

import com.google.protobuf.Message;
import io.grpc.Attributes;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.jangada.server.answer.LongAnswers;
import io.jangada.server.auth.internal.ConsoleCertificate;
import io.jangada.server.internal.scheduler.Ticket;
import java.net.SocketAddress;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A call from within this process, whose messages are not encoded. The caller uses the public methods of this class on the loop, and gets
 * its events there. The service is ready only while the caller has asked for an answer.
 */
public final class LocalCall<A, B> extends ServedCall<A, B> {
    private final MethodDescriptor<Message, Message> callersMethod;
    private final ClientCall.Listener<Message> caller;
    private final Queue<Message> requests = new ArrayDeque<>();
    private final Queue<Message> answers = new ArrayDeque<>();
    /** The answers that the caller has asked for, minus those that the service has sent. */
    private final AtomicInteger room = new AtomicInteger();
    private int wantedAnswers;
    private boolean hasLastRequest;
    /** Ends the call after the waiting answers; null until the service has closed it. */
    private @Nullable Runnable ending;
    /** Belongs to the thread that answers. */
    private int sent;

    /**
     * The client for which this process makes a call.
     *
     * @param address its remote address
     * @param loop owns the call
     * @param lifetime makes the call's context from a root; {@code loop} must run the timer of a deadline
     */
    public record Origin(Metadata metadata, @Nullable SocketAddress address, Executor loop,
            Function<Context, Context.CancellableContext> lifetime) {}

    private LocalCall(Services services, ServerMethodDefinition<A, B> method,
            MethodDescriptor<Message, Message> callersMethod, Origin origin,
            ClientCall.Listener<Message> caller) {
        super(method,
                Attributes.newBuilder().set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, origin.address)
                        .build(),
                origin.loop,
                services.tracer(callersMethod, origin.metadata),
                origin.lifetime.apply(services.root()));
        this.callersMethod = callersMethod;
        this.caller = caller;
    }

    /** Starts a call. {@code caller} gets no event before this method has returned. */
    public static LocalCall<?, ?> start(Services services,
            MethodDescriptor<Message, Message> method, Origin origin,
            ClientCall.Listener<Message> caller) {
        LocalCall<?, ?> call = new LocalCall<>(services,
                withoutPort(services.method(method.getFullMethodName())), method, origin, caller);
        call.start(origin.metadata, Ticket.UNSCHEDULED,
                context -> ConsoleCertificate.told(context, origin.metadata));
        return call;
    }

    private static <A, B> ServerMethodDefinition<A, B> withoutPort(
            ServerMethodDefinition<A, B> method) {
        return method.withServerCallHandler((call, headers) -> LongAnswers.withoutPort()
                .interceptCall(call, headers, method.getServerCallHandler()));
    }

    /** Gives the service a request. */
    public void offer(Message request) {
        if (isOpen()) {
            requests.add(request);
            requestsArrived();
        }
    }

    /** Whether the service has taken all requests. If not, the caller's {@code onReady} runs when it has. */
    public boolean takesRequests() {
        return requests.isEmpty();
    }

    /** Tells the service that no request follows. */
    public void halfClose() {
        hasLastRequest = true;
        requestsArrived();
    }

    /** Asks for one more answer. */
    public void askForAnswer() {
        later(() -> {
            wantedAnswers++;
            passAnswers();
            if (room.incrementAndGet() == 1) {
                becameReady();
            }
        });
    }

    /** Ends the call. The caller gets no further answer, and no status. */
    public void cancel() {
        cancelled(Status.CANCELLED);
    }

    /** Ends the call with {@code status}. Any thread. */
    public void failLater(Status status) {
        later(() -> fail(status));
    }

    /* A marshaller that parses another one's stream of the same type takes the message itself. */
    @Override
    @Nullable
    A takeRequest() {
        Message request = requests.poll();
        if (request == null) {
            return null;
        }
        if (requests.isEmpty()) {
            later(caller::onReady);
        }
        tracer().inboundWireSize(request.getSerializedSize());
        return getMethodDescriptor().parseRequest(callersMethod.streamRequest(request));
    }

    @Override
    boolean areRequestsOver() {
        return hasLastRequest && requests.isEmpty();
    }

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public void sendMessage(B message) {
        if (isOpen()) {
            Message answer = (Message) message;
            tracer().outboundMessage(sent++);
            tracer().outboundWireSize(answer.getSerializedSize());
            room.decrementAndGet();
            later(() -> {
                answers.add(answer);
                passAnswers();
            });
        }
    }

    @Override
    void sendEnd(Status status, Metadata trailers) {
        later(() -> {
            ending = () -> {
                completed(status);
                caller.onClose(status, trailers);
            };
            passAnswers();
        });
    }

    private void passAnswers() {
        for (; !isOver() && wantedAnswers > 0 && !answers.isEmpty(); wantedAnswers--) {
            caller.onMessage(answers.remove());
        }
        if (!isOver() && answers.isEmpty() && ending != null) {
            ending.run();
        }
    }

    @Override
    void sendFailure(Status status) {
        later(() -> caller.onClose(status, new Metadata()));
    }

    @Override
    void release() {
        requests.clear();
        answers.clear();
    }

    @Override
    public boolean isReady() {
        return isOpen() && room.get() > 0;
    }

    /** Runs {@code action} when the call is over. */
    public void whenOver(Runnable action) {
        lifetime().addListener(over -> action.run(), Runnable::run);
    }
}
