// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.http;

import com.google.gson.JsonElement;
import com.google.gson.JsonParseException;
import com.google.gson.JsonStreamParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.server.answer.LongAnswers;
import io.jangada.server.grpc.ResponseBudget;
import io.jangada.server.internal.transport.LocalCall;
import java.io.BufferedWriter;
import java.io.IOException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A call to a service in this process, for a client that sends JSON. It asks the service for the next message only while the client reads.
 * So the service notices a slow client, and no messages pile up here. The connection's Netty loop owns it.
 */
final class GatewayCall extends ClientCall.Listener<Message> {
    /** Only shorter answers are printed on the loop: printing delays other connections, and messages between members. */
    private static final int PRINTED_AT_ONCE_BYTES_MAX = 64 << 10;
    private static final int PART_CHARS = 64 << 10;

    private static final Logger LOGGER = LoggerFactory.getLogger(GatewayCall.class);

    private final LocalChannel services;
    private final LocalCall.Origin origin;
    private final ResponseBudget budget;
    private final Executor loop;
    private final GatewayRoute route;
    private final GatewaySink sink;
    private final LocalCall<?, ?> call;
    private Runnable ready = GatewayCall::nothing;
    private @Nullable Message onlyAnswer;
    /** The request, if it is a range that can be read as a stream. That happens if its answer is too long for memory. */
    private @Nullable RangeRequest streamableRange;
    private boolean owesRequest;
    private boolean halfClosed;
    private boolean over;

    /** Starts a call. The loop of {@code origin} must own the sink. */
    GatewayCall(LocalChannel services, LocalCall.Origin origin, GatewayRoute route,
            GatewaySink sink) {
        this.services = services;
        this.origin = origin;
        this.budget = services.budget();
        this.loop = origin.loop();
        this.route = route;
        this.sink = sink;
        this.call = services.call(route.method(), origin, this);
    }

    /** Sends the request in {@code text}. If the method accepts several requests, the text may have several, one after the other. */
    void send(String text) {
        try {
            if (!route.takesSeveral()) {
                Message request = route.parse(text);
                streamableRange = request instanceof RangeRequest asked
                        && RangeText.isPossible(asked)
                                ? asked
                                : null;
                call.offer(request);
                halfClose();
                return;
            }
            JsonStreamParser values = new JsonStreamParser(text);
            while (!over && values.hasNext()) {
                JsonElement value = values.next();
                call.offer(route.parse(value.toString()));
            }
        } catch (InvalidProtocolBufferException | JsonParseException malformed) {
            refuse(GatewayRoute.reason(malformed));
        }
    }

    /** The client has sent its last request. */
    void halfClose() {
        if (!over && !halfClosed) {
            halfClosed = true;
            call.halfClose();
        }
    }

    /** Whether the client has sent its last request. */
    boolean isHalfClosed() {
        return halfClosed;
    }

    /** Whether the service accepts more messages now. If not, {@code action} runs when it does. */
    boolean isReady(Runnable action) {
        ready = action;
        return over || call.takesRequests();
    }

    /** The client reads again. */
    void resume() {
        if (owesRequest && sink.isWritable()) {
            owesRequest = false;
            call.askForAnswer();
        }
    }

    /** The client has disconnected. */
    void cancel() {
        over = true;
        call.cancel();
    }

    private static void nothing() {}

    private void refuse(String why) {
        call.cancel();
        fail(Status.INVALID_ARGUMENT.withDescription(why));
    }

    @Override
    public void onMessage(Message message) {
        if (over) {
            return;
        }
        if (!route.givesSeveral()) {
            onlyAnswer = message;
            return;
        }
        sink.message(route.print(message));
        owesRequest = true;
        resume();
    }

    @Override
    public void onReady() {
        ready.run();
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        if (over) {
            return;
        }
        RangeRequest asked = streamableRange;
        if (asked != null && LongAnswers.isTooLong(trailers)) {
            over = true;
            RangeText text = new RangeText(services, origin, asked);
            Thread.ofVirtual().name("gateway-answer").start(() -> printInParts(text));
            return;
        }
        if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
            fail(status.withDescription("context deadline exceeded")); // The same text as in Go.
            return;
        }
        if (!status.isOk()) {
            fail(status);
            return;
        }
        over = true;
        answer(onlyAnswer);
        ready.run();
    }

    private void printInParts(RangeText text) {
        PartWriter parts = new PartWriter(sink, loop);
        try {
            BufferedWriter out = new BufferedWriter(parts, PART_CHARS);
            text.print(out);
            out.flush();
            parts.close();
        } catch (StatusRuntimeException failed) {
            Status status = failed.getStatus();
            loop.execute(() -> sink.failed(status, GatewayError.json(status)));
        } catch (IOException | RejectedExecutionException gone) { // The client has disconnected, or the member stops.
            LOGGER.debug("the client did not receive the answer", gone);
        }
    }

    private void answer(@Nullable Message message) {
        if (message == null) {
            sink.end();
        } else if (message.getSerializedSize() <= PRINTED_AT_ONCE_BYTES_MAX) {
            sink.only(route.print(message));
        } else {
            budget.hold(message.getSerializedSize());
            Thread.ofVirtual().name("gateway-answer").start(() -> printInParts(message));
        }
    }

    private void printInParts(Message message) {
        PartWriter parts = new PartWriter(sink, loop);
        try {
            BufferedWriter out = new BufferedWriter(parts, PART_CHARS);
            GatewayRoute.print(message, out);
            out.flush();
            parts.close();
        } catch (IOException | RejectedExecutionException gone) { // The client has disconnected, or the member stops.
            LOGGER.debug("the client did not receive the answer", gone);
        } finally {
            budget.letGo(message.getSerializedSize());
        }
    }

    private void fail(Status status) {
        if (over) {
            return;
        }
        over = true;
        sink.failed(status, route.givesSeveral()
                ? GatewayError.streamJson(status)
                : GatewayError.json(status));
        ready.run();
    }
}
