// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.call.internal.compat;

import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.stub.StreamObserver;
import io.jangada.server.answer.LongAnswer;
import io.jangada.server.answer.LongAnswers;
import io.jangada.server.call.internal.AnswerStream;
import io.jangada.server.call.internal.RequestContext;

/**
 * Gives a call without a transport a stream that sends the placeholders of {@code answers}. Immutable.
 *
 * @deprecated use {@link AnswerStream#ofTransport}
 */
@Deprecated
public record Placeholders(LongAnswers answers) implements AnswerStream.Source {
    @Override
    public <T extends Message> AnswerStream of(RequestContext call, StreamObserver<T> out,
            T empty) {
        if (call.transport() != null) {
            return AnswerStream.ofTransport(call, out, empty);
        }
        return new AnswerStream() {
            @Override
            public void complete(LongAnswer answer) {
                LongAnswers.Note placeholder = answers.announce(answer);
                call.whenOver(() -> answers.forget(placeholder.number()));
                send(placeholder.message().getUnknownFields());
                out.onCompleted();
            }

            @Override
            public void reset() {
                call.lifetime().run(() -> answers.reset().ifPresent(this::send));
            }

            @SuppressWarnings("unchecked") // A message's builder builds its own type.
            private void send(UnknownFieldSet fields) {
                out.onNext((T) empty.toBuilder().setUnknownFields(fields).build());
            }
        };
    }
}
