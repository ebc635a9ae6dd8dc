// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.config;

/**
 * The encryption of a member's connections: etcd's flags, parsed and checked. Immutable.
 *
 * @param clients for clients, on all {@code https} URLs
 * @param peers for other members
 * @param users what a client's certificate proves
 */
public record TlsConfig(TlsSide clients, TlsSide peers, CertificateUse users) {

    /** What a client's certificate proves. */
    public enum CertificateUse {
        /** It permits the connection, but names no user. */
        CONNECTION,
        /** Its common name is the user of calls without a token ({@code --client-cert-auth}). */
        USER
    }

    /** No TLS. */
    public static final TlsConfig PLAIN = new TlsConfig(new TlsSide.Plain(), new TlsSide.Plain(),
            CertificateUse.CONNECTION);
}
