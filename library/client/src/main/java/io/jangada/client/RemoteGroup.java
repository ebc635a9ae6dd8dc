// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client;

import io.jangada.client.internal.Operation;
import java.util.function.Consumer;

/** The client's state for one group. Belongs to the client's loop. */
record RemoteGroup(Dialer dialer, Route route, ClientSession session) {

    /** Creates a read or a wait, which needs no session. */
    Pending read(Operation read, Consumer<CallResult> ended) {
        return new Exchange(dialer, route, read, ended::accept);
    }
}
