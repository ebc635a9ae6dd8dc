// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.auth;

import io.grpc.Attributes;
import io.grpc.ServerCall;
import io.jangada.network.tls.CertificateNames;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.Objects;
import java.util.Optional;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/** The common name in a client's certificate, as an attribute of the connection. Pure functions, for any thread. */
public final class CertificateUser {
    private static final Attributes.Key<String> KEY = Attributes.Key.create("certificate-user");
    /** For a call of the JSON API, where the name is no user. */
    private static final Attributes.Key<String> OF_GATEWAY = Attributes.Key
            .create("gateway-certificate");

    private CertificateUser() {}

    /** Adds the name to the attributes of a connection after its handshake, if the client has sent a certificate. The name may be empty. */
    public static Attributes add(Attributes attributes, SSLSession session) {
        return commonName(session)
                .map(name -> attributes.toBuilder().set(KEY, name).build()).orElse(attributes);
    }

    private static Optional<String> commonName(SSLSession session) {
        try {
            Certificate[] chain = session.getPeerCertificates();
            return chain.length > 0 && chain[0] instanceof X509Certificate certificate
                    ? CertificateNames.commonName(certificate).or(() -> Optional.of(""))
                    : Optional.empty();
        } catch (SSLPeerUnverifiedException _) {
            return Optional.empty();
        }
    }

    /** Adds the name for a call of the JSON API. Only {@link #shownBy} returns it. */
    public static Attributes addForGateway(Attributes attributes, String name) {
        return attributes.toBuilder().set(OF_GATEWAY, name).build();
    }

    /** The name in the client's certificate, whether or not it may name a user; empty without a certificate. */
    public static String shownBy(ServerCall<?, ?> call) {
        Attributes attributes = call.getAttributes();
        String name = attributes.get(KEY);
        return name != null ? name : Objects.requireNonNullElse(attributes.get(OF_GATEWAY), "");
    }

    /** The name for the connection of {@code call}; empty for a call within the process. */
    public static Optional<String> of(ServerCall<?, ?> call) {
        return Optional.ofNullable(call.getAttributes().get(KEY));
    }
}
