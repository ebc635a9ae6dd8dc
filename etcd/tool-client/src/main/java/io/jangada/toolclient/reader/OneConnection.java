// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.toolclient.reader;

import io.grpc.Attributes;
import io.grpc.CallCredentials;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Lets calls use only the connection of the first call. gRPC connects again without a word, but a restored or emptied cluster may listen at
 * the address by then. Credentials are gRPC's only hook between the choice of a connection and the request. Thread-safe.
 */
final class OneConnection extends CallCredentials {
    private final AtomicReference<@Nullable Attributes> first = new AtomicReference<>();

    /* Each connection has its own object. Two of them can be equal, for example at a Unix socket. */
    @Override
    public void applyRequestMetadata(RequestInfo call, Executor executor, MetadataApplier applier) {
        Attributes used = call.getTransportAttrs();
        if (first.compareAndSet(null, used) || first.compareAndSet(used, used)) {
            applier.apply(new Metadata());
        } else {
            applier.fail(Status.UNAVAILABLE.withDescription("the connection was lost"));
        }
    }
}
