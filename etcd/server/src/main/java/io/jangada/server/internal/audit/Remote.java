// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.audit;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * The client's end of a connection. Immutable.
 *
 * @param address null if the connection has already closed
 * @param certificate the common name in the client's verified certificate; empty without one
 */
public record Remote(@Nullable SocketAddress address, String certificate) {
    /** For the member's own work. */
    static final Remote NONE = new Remote(null, "");

    /** Tells the clients without a user apart. */
    Object host() {
        return certificate.isEmpty() && address instanceof InetSocketAddress at
                && !at.isUnresolved() ? at.getAddress() : certificate;
    }
}
