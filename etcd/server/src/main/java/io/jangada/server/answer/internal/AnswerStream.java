// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.answer.internal;

import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import io.jangada.server.answer.LongAnswer;
import io.jangada.server.answer.LongAnswers;
import org.jspecify.annotations.Nullable;

/**
 * What a service can do with its client's stream beyond gRPC's API: send a long answer, and reset the stream. Create it while the call
 * starts. Thread-safe, as far as the observer is.
 *
 * <p>A program may have put the released services behind gRPC's own server. There, both need the placeholders of {@link LongAnswers}.
 */
public final class AnswerStream<T extends Message> {
    /** The transport of the call that this thread serves; none if the call does not come through a member's client port. */
    public static final Context.Key<Transport> TRANSPORT = Context.key("jangada-transport");

    private final Context call = Context.current();
    private final @Nullable Transport transport = TRANSPORT.get();
    private final LongAnswers placeholders;
    private final StreamObserver<T> out;
    private final T empty;

    /** One stream of a client port. For the thread that answers. */
    public interface Transport {
        /** If the call sends its only message, the client gets {@code answer} instead. */
        void replaceMessage(LongAnswer answer);

        /** Resets the stream. */
        void reset();
    }

    /** The stream behind {@code out}, whose messages have the type of {@code empty}. */
    public AnswerStream(LongAnswers placeholders, StreamObserver<T> out, T empty) {
        this.placeholders = placeholders;
        this.out = out;
        this.empty = empty;
    }

    /** Completes the call with {@code answer}. The guards see an empty message, and may still refuse it. */
    public void complete(LongAnswer answer) {
        if (transport != null) {
            transport.replaceMessage(answer);
            out.onNext(empty);
        } else {
            LongAnswers.Note placeholder = placeholders.announce(answer);
            call.addListener(over -> placeholders.forget(placeholder.number()), Runnable::run);
            sendPlaceholder(placeholder.message().getUnknownFields());
        }
        out.onCompleted();
    }

    /** Drops the messages that wait for the client; a normal end would wait behind them. */
    public void reset() {
        if (transport != null) {
            transport.reset();
        } else {
            call.run(() -> placeholders.reset().ifPresent(this::sendPlaceholder));
        }
    }

    @SuppressWarnings("unchecked") // A message's builder builds its own type.
    private void sendPlaceholder(UnknownFieldSet fields) {
        out.onNext((T) empty.toBuilder().setUnknownFields(fields).build());
    }
}
