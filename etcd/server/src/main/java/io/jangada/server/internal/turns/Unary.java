// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.turns;

import com.google.protobuf.MessageLite;
import io.grpc.stub.StreamObserver;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.member.LocalMember;
import java.util.function.BiFunction;

/**
 * Answers a unary call with the result of a proposal. Immutable.
 *
 * @param out the call
 * @param finish makes the response from the applied result and the revision after it
 */
public record Unary<T>(StreamObserver<T> out, BiFunction<MessageLite, Long, T> finish)
        implements
            LocalMember.Answer {
    @Override
    public void done(MessageLite response, long revision) {
        out.onNext(finish.apply(response, revision));
        out.onCompleted();
    }

    @Override
    public void failed(EtcdError error) {
        out.onError(error.exception());
    }
}
