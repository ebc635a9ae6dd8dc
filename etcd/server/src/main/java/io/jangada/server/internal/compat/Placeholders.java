// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.compat;

import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import io.jangada.server.answer.LongAnswer;
import io.jangada.server.answer.LongAnswers;
import io.jangada.server.answer.internal.AnswerStream;

/**
 * Gives a call without a transport a stream that sends the placeholders of {@code answers}. Immutable.
 *
 * @deprecated use {@link AnswerStream#ofTransport}
 */
@Deprecated
public record Placeholders(LongAnswers answers) implements AnswerStream.Source {
    @Override
    public <T extends Message> AnswerStream of(StreamObserver<T> out, T empty) {
        if (AnswerStream.TRANSPORT.get() != null) {
            return AnswerStream.ofTransport(out, empty);
        }
        Context call = Context.current();
        return new AnswerStream() {
            @Override
            public void complete(LongAnswer answer) {
                LongAnswers.Note placeholder = answers.announce(answer);
                call.addListener(over -> answers.forget(placeholder.number()), Runnable::run);
                send(placeholder.message().getUnknownFields());
                out.onCompleted();
            }

            @Override
            public void reset() {
                call.run(() -> answers.reset().ifPresent(this::send));
            }

            @SuppressWarnings("unchecked") // A message's builder builds its own type.
            private void send(UnknownFieldSet fields) {
                out.onNext((T) empty.toBuilder().setUnknownFields(fields).build());
            }
        };
    }
}
