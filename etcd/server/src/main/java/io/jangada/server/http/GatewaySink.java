// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.http;

import io.grpc.Status;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The receiver of the answer to a JSON call. The connection's Netty loop owns it. */
interface GatewaySink {
    /** Whether the client reads fast enough to get more now. */
    boolean isWritable();

    /** Sends one of several answers. */
    void message(String json);

    /** Sends the only answer, and ends the call. */
    void only(String json);

    /**
     * Sends a part of the only answer; {@link #end} follows after the last part. {@code taken} completes when the part is sent, or fails.
     */
    void part(String json, CompletableFuture<@Nullable Void> taken);

    /** Reports the error {@code status}, with {@code json} as its text, and ends the call. */
    void failed(Status status, String json);

    /** Ends the call after several answers, or after none. */
    void end();
}
