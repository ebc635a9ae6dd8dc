// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.answer.internal;

import com.google.protobuf.Message;
import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import io.jangada.server.answer.LongAnswer;

/**
 * What a service can do with its client's stream beyond gRPC's API: send a long answer, and reset the stream. Create it while the call
 * starts. Thread-safe, as far as the observer is.
 */
public interface AnswerStream {
    /** The transport of the call that this thread serves; none if the call does not come through a member's client port. */
    Context.Key<Transport> TRANSPORT = Context.key("jangada-transport");

    /** One stream of a client port. For the thread that answers. */
    interface Transport {
        /** If the call sends its only message, the client gets {@code answer} instead. */
        void replaceMessage(LongAnswer answer);

        /** Resets the stream. */
        void reset();
    }

    /** Finds the stream of the call that this thread serves. */
    interface Source {
        /** The stream behind {@code out}, whose messages have the type of {@code empty}. */
        <T extends Message> AnswerStream of(StreamObserver<T> out, T empty);
    }

    /** Completes the call with {@code answer}. The guards see an empty message, and may still refuse it. */
    void complete(LongAnswer answer);

    /** Drops the messages that wait for the client; a normal end would wait behind them. */
    void reset();

    /** The {@link Source} for calls that have a {@link #TRANSPORT}. */
    static <T extends Message> AnswerStream ofTransport(StreamObserver<T> out, T empty) {
        Context call = Context.current();
        return new AnswerStream() {
            @Override
            public void complete(LongAnswer answer) {
                TRANSPORT.get(call).replaceMessage(answer);
                out.onNext(empty);
                out.onCompleted();
            }

            @Override
            public void reset() {
                TRANSPORT.get(call).reset();
            }
        };
    }
}
