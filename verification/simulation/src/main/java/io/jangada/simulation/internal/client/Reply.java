// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.client;

import io.grpc.Status;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.simulation.internal.check.CallChecks;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The result of a unary call: its status, and the messages before that. */
public record Reply<R>(Status status, List<R> messages) {
    /** Whether the call has succeeded. */
    public boolean isOk() {
        return status.isOk();
    }

    /** The response of a successful call. */
    public R value() {
        return messages.getFirst();
    }

    /** The error of etcd that has this status. */
    public Optional<EtcdError> error() {
        return Stream.of(EtcdError.values()).filter(this::is).findFirst();
    }

    /** Whether the call has failed with {@code error}. */
    public boolean is(EtcdError error) {
        return CallChecks.areSame(status, error.status());
    }
}
