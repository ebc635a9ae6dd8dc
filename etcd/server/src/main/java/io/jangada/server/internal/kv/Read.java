// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.kv;

import io.grpc.StatusRuntimeException;
import io.jangada.server.internal.apply.Allowance;
import io.jangada.server.internal.apply.RequestRejected;

/** A read that builds its response as a whole. It may run several times, each time with a newer view. */
interface Read<T> {
    /** What the request tells about its response. */
    enum Shape {
        /** At most one key-value, so it is never too large. */
        KEY,
        /** Key-values in the order of keys, so parts need no memory for a plan. */
        LIST,
        /** Anything else. */
        OTHER
    }

    /**
     * The response.
     *
     * @throws RequestRejected if it exceeds the allowance, or the request is invalid
     */
    T whole(MeteredView view, Allowance allowance);

    default Shape shape() {
        return Shape.OTHER;
    }

    /** The limit of the allowance, on a member that has {@code responseBytesMax} for all responses. */
    default long bytesMax(long responseBytesMax) {
        return shape() == Shape.KEY ? Long.MAX_VALUE : responseBytesMax;
    }

    /** The error for a response that exceeds this limit, and cannot go in parts. */
    StatusRuntimeException tooLarge();
}
