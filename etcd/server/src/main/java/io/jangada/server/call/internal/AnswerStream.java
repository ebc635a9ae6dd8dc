// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.call.internal;

import com.google.protobuf.Message;
import io.grpc.stub.StreamObserver;
import io.jangada.server.answer.LongAnswer;
import java.util.Objects;

/**
 * What a service can do with its client's stream beyond gRPC's API: send a long answer, and reset the stream.
 * Thread-safe, as far as the observer is.
 */
public interface AnswerStream {
    /** Finds the stream of a call. */
    interface Source {
        /** The stream behind {@code out}, whose messages have the type of {@code empty}. */
        <T extends Message> AnswerStream of(RequestContext call, StreamObserver<T> out, T empty);
    }

    /** Completes the call with {@code answer}. The front door sees an empty message, and may still refuse it. */
    void complete(LongAnswer answer);

    /** Drops the messages that wait for the client; a normal end would wait behind them. */
    void reset();

    /** The {@link Source} for calls that have a {@link CallTransport}. */
    static <T extends Message> AnswerStream ofTransport(RequestContext call, StreamObserver<T> out,
            T empty) {
        return new AnswerStream() {
            @Override
            public void complete(LongAnswer answer) {
                Objects.requireNonNull(call.transport()).replaceMessage(answer);
                out.onNext(empty);
                out.onCompleted();
            }

            @Override
            public void reset() {
                Objects.requireNonNull(call.transport()).reset();
            }
        };
    }
}
