// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tls;

import java.nio.file.Path;

/** The certificates that a member accepts from its peers. */
public sealed interface PeerTrust {

    /**
     * Both ends need a certificate. The connecting member also checks that the other certificate
     * has the host name that it has connected to.
     *
     * @param authorityFile the certificates of the trusted authorities, PEM
     */
    record Mutual(Path authorityFile) implements PeerTrust {}

    /**
     * Only the accepting end needs a certificate. The connecting end needs none.
     *
     * @param authorityFile the certificates of the trusted authorities, PEM
     */
    record AcceptorOnly(Path authorityFile) implements PeerTrust {}

    /**
     * The accepting end needs a certificate from an authority that the operating system trusts.
     *
     * @param dialers whether the connecting end needs one too
     */
    record PublicAuthorities(Dialers dialers) implements PeerTrust {
        /** The connecting end needs no certificate. */
        public PublicAuthorities() {
            this(Dialers.ANYONE);
        }
    }

    /** The rule for the connecting end. */
    enum Dialers {
        /** It needs no certificate. */
        ANYONE,
        /** It needs a certificate, like the accepting end. */
        PROVEN
    }

    /**
     * No certificate is checked. This protects against passive eavesdropping only: everybody who
     * can reach a member can talk to it, and an attacker who can redirect its connections can read
     * and change them.
     */
    record Anyone() implements PeerTrust {}

    /** Whether the connecting end needs a certificate. */
    default boolean provesDialers() {
        return switch (this) {
            case Mutual _ -> true;
            case PublicAuthorities(Dialers dialers) -> dialers == Dialers.PROVEN;
            case AcceptorOnly _ -> false;
            case Anyone _ -> false;
        };
    }
}
