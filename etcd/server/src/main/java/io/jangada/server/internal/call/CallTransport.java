// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.call;

/** What the stream of a client port can do beyond gRPC's API. For the thread that answers. */
public interface CallTransport {
    /** If the call sends its only message, the client gets {@code answer} instead. */
    void replaceMessage(LongAnswer answer);

    /** Resets the stream. */
    void reset();

    /** The cache misses of the call's connection. By default, each call counts as a new connection. */
    default CacheMisses cacheMisses() {
        return new CacheMisses();
    }
}
