// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.config;

import io.jangada.network.tls.PeerTls;
import io.jangada.network.tls.TlsOptions;
import java.time.Duration;

/** The TLS settings for one side of a member: its clients or its peers. Immutable. */
public sealed interface TlsSide {
    /** No certificate, and so no {@code https}. */
    record Plain() implements TlsSide {}

    /**
     * A certificate that the member makes for itself ({@code --auto-tls}, {@code --peer-auto-tls}).
     *
     * @param validity of a new certificate
     * @param options versions and ciphers
     */
    record SelfMade(Duration validity, TlsOptions options) implements TlsSide {}

    /** Certificates and CAs from files. */
    record Files(PeerTls tls) implements TlsSide {}
}
