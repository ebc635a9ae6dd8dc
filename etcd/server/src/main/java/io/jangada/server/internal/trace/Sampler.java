// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.trace;

import io.grpc.Metadata;
import io.grpc.Status;
import java.net.InetSocketAddress;
import java.util.Optional;

/** Chooses the calls for distributed tracing, and takes their timelines. Any thread may call it; no method may block. */
@FunctionalInterface
public interface Sampler {
    /** Chooses no call. */
    Sampler NONE = (_, _) -> Optional.empty();

    /**
     * A unary call begins. Empty if it is not chosen.
     *
     * @param method with its service, such as {@code etcdserverpb.KV/Put}
     */
    Optional<Sample> sample(String method, Metadata headers);

    /** A chosen call. */
    @FunctionalInterface
    interface Sample {
        /** The call has arrived at the member's address {@code local}. Called at most once, before {@link #ended}. */
        default void receivedAt(InetSocketAddress local) {}

        /** The call has ended with {@code status}. Called once, a moment after the client has its answer. */
        void ended(Status status, Trace timeline);
    }
}
