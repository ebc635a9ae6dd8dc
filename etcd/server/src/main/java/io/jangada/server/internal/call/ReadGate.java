// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.call;

import io.grpc.Status;
import java.util.Optional;

/** Refuses a call's linearizable reads while another cluster may have newer writes. Thread-safe. */
public interface ReadGate {
    /** Refuses nothing. */
    ReadGate OPEN = _ -> Optional.empty();

    /** The reason against {@code request}. Ask once the member has applied the read index: before that, it may not know of a switch. */
    Optional<Status> refusalOfRead(Object request);
}
