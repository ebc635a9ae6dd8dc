// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.kv;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import io.grpc.Context;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.jangada.server.internal.call.CallTransport;
import io.jangada.server.internal.call.LongAnswer;
import io.jangada.server.internal.call.RequestContext;
import io.jangada.server.internal.scheduler.Ticket;
import io.jangada.server.internal.scheduler.Turn;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** A client with its transport. It counts responses on its ticket as a client port does. */
final class TicketClient<T extends MessageLite> extends ServerCallStreamObserver<T>
        implements
            CallTransport {
    final Ticket ticket;
    final List<T> responses = new ArrayList<>();
    private final Context.CancellableContext lifetime = Context.ROOT.withCancellation();
    private final Queue<Runnable> unread = new ArrayDeque<>();
    private Optional<Status.Code> status = Optional.empty();
    private @Nullable LongAnswer parts;
    private boolean isFrozen;
    private Runnable onReady = () -> {};
    private Runnable onCancel = () -> {};

    TicketClient(Ticket ticket) {
        this.ticket = ticket;
    }

    RequestContext context() {
        return new RequestContext(lifetime, ticket, this);
    }

    /** The only response of a call that has succeeded. */
    T response() {
        assertThat(status).contains(Status.Code.OK);
        assertThat(responses).hasSize(1);
        return responses.get(0);
    }

    Optional<Status.Code> status() {
        return status;
    }

    boolean isOk() {
        return status.equals(Optional.of(Status.Code.OK));
    }

    boolean hasParts() {
        return parts != null;
    }

    void freeze() {
        isFrozen = true;
    }

    void thaw() {
        isFrozen = false;
        while (!unread.isEmpty()) {
            unread.remove().run();
        }
        onReady.run();
    }

    void cancel() {
        end(Status.Code.CANCELLED);
        onCancel.run();
    }

    private void send(int bytes, Runnable received) {
        Turn sending = ticket.sending(bytes);
        unread.add(() -> {
            sending.end();
            received.run();
        });
        if (!isFrozen) {
            unread.remove().run();
        }
    }

    private void readParts(LongAnswer answer, ByteString read, T empty) {
        if (read.size() < answer.bytes()) {
            answer.next(part -> send(part.size(),
                    part.isEmpty()
                            ? this::reset
                            : () -> readParts(answer, read.concat(part), empty)));
            return;
        }
        assertThat(read.size()).isEqualTo(answer.bytes());
        responses.add(parse(read, empty));
        end(Status.Code.OK);
    }

    @SuppressWarnings("unchecked") // A message's parser makes its own type.
    private T parse(ByteString encoded, T empty) {
        try {
            return (T) empty.getParserForType().parseFrom(encoded);
        } catch (InvalidProtocolBufferException malformed) {
            throw new AssertionError(malformed);
        }
    }

    private void end(Status.Code code) {
        status = Optional.of(status.orElse(code));
        ticket.close();
        lifetime.close();
    }

    @Override
    public void onNext(T response) {
        if (parts == null) {
            send(response.getSerializedSize(), () -> responses.add(response));
        } else {
            readParts(parts, ByteString.EMPTY, response);
        }
    }

    @Override
    public void onCompleted() {
        if (parts == null) {
            send(0, () -> end(Status.Code.OK));
        }
    }

    @Override
    public void onError(Throwable failure) {
        end(Status.fromThrowable(failure).getCode());
    }

    @Override
    public void replaceMessage(LongAnswer answer) {
        parts = answer;
    }

    @Override
    public void reset() {
        end(Status.Code.INTERNAL);
    }

    @Override
    public boolean isCancelled() {
        return lifetime.isCancelled();
    }

    @Override
    public boolean isReady() {
        return unread.isEmpty();
    }

    @Override
    public void setOnCancelHandler(Runnable handler) {
        onCancel = handler;
    }

    @Override
    public void setOnReadyHandler(Runnable handler) {
        onReady = handler;
    }

    @Override
    public void setCompression(String compression) {}

    @Override
    public void setMessageCompression(boolean enable) {}

    @Override
    public void request(int count) {}

    @Override
    public void disableAutoInboundFlowControl() {}
}
