// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.net;

import io.jangada.network.tls.TlsOptions;
import java.util.List;

/** The ALPN protocols of the client port. A gRPC client refuses a connection without them. */
public final class ClientAlpn {
    /** The preferred one comes first. Both serve HTTP requests. */
    private static final List<String> PROTOCOLS = List.of("h2", "http/1.1");

    private ClientAlpn() {}

    /** These options with the protocols, unless they name their own. */
    public static TlsOptions addTo(TlsOptions options) {
        return options.applicationProtocols().isEmpty()
                ? options.withApplicationProtocols(PROTOCOLS)
                : options;
    }
}
