// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.answer.internal;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;

/** The marks of calls that cannot take an answer in parts, and of their refusals. Thread-safe. */
public final class WholeAnswers {
    /** Set for a call that does not come through a client port. */
    public static final Context.Key<Boolean> WITHOUT_PORT = Context.key("jangada-without-port");
    /** The trailer of {@link #tooLong}. */
    public static final Metadata.Key<String> TOO_LONG = Metadata.Key.of("jangada-too-long",
            Metadata.ASCII_STRING_MARSHALLER);

    private WholeAnswers() {}

    /** The refusal of a call without a client port whose answer is too long for memory. */
    public static StatusRuntimeException tooLong(Status refusal) {
        Metadata trailers = new Metadata();
        trailers.put(TOO_LONG, "");
        return refusal.asRuntimeException(trailers);
    }
}
