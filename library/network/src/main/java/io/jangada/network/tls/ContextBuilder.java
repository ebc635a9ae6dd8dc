// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tls;

import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolConfig.Protocol;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/** Builds Netty's TLS contexts with the versions, ciphers and protocols of {@code options}. Immutable. */
record ContextBuilder(TlsOptions options) {
    /** These are always available with TLS 1.3, as in Go. */
    private static final List<String> CIPHERS_OF_1_3 = List.of("TLS_AES_128_GCM_SHA256",
            "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256");
    /** Go's defaults, if none are configured (crypto/tls: cipher_suites.go). */
    private static final List<String> CIPHERS_OF_1_2 = Stream
            .of("AES_128_GCM_SHA256", "AES_256_GCM_SHA384", "CHACHA20_POLY1305_SHA256",
                    "AES_128_CBC_SHA", "AES_256_CBC_SHA")
            .flatMap(cipher -> Stream.of("TLS_ECDHE_ECDSA_WITH_" + cipher,
                    "TLS_ECDHE_RSA_WITH_" + cipher))
            .toList();
    /**
     * A short time, so that hardly any connection resumes another one's session: the certificates
     * of each connection should be checked.
     */
    private static final int SESSION_SECONDS = 1;
    private static final String HTTP2 = "h2";

    /*
     * Avoids Netty's builder. Its first context for a server parses a test key, and for that it sets
     * up all of Bouncy Castle, which takes about as long as the rest of a server's start (Netty:
     * JdkSslServerContext.checkIfWrappingTrustManagerIsSupported).
     */
    SslContext acceptor(KeyManager keys, TrustManager trust, ClientAuth dialers)
            throws GeneralSecurityException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(new KeyManager[]{keys}, new TrustManager[]{trust},
                null);
        context.getServerSessionContext().setSessionTimeout(SESSION_SECONDS);
        return new JdkSslContext(context, false, ciphers(), SupportedCipherSuiteFilter.INSTANCE,
                negotiating(options.applicationProtocols()),
                dialers,
                options.versions().toArray(new String[0]), false);
    }

    /** The caller adds the keys and the trust. */
    SslContextBuilder dialer() {
        List<String> spoken = options.applicationProtocols();
        return SslContextBuilder.forClient().sslProvider(SslProvider.JDK)
                .protocols(options.versions())
                .ciphers(ciphers(), SupportedCipherSuiteFilter.INSTANCE)
                .sessionTimeout(SESSION_SECONDS).applicationProtocolConfig(
                        negotiating(spoken.contains(HTTP2) ? List.of(HTTP2) : spoken));
    }

    static SslContextBuilder trustingAnyone(SslContextBuilder builder) {
        return builder.trustManager(InsecureTrustManagerFactory.INSTANCE)
                .endpointIdentificationAlgorithm("");
    }

    private List<String> ciphers() {
        var ciphers = new ArrayList<>(
                options.cipherSuites().isEmpty() ? CIPHERS_OF_1_2 : options.cipherSuites());
        if (options.versions().contains("TLSv1.3")) {
            ciphers.addAll(CIPHERS_OF_1_3);
        }
        return ciphers;
    }

    private static ApplicationProtocolConfig negotiating(List<String> spoken) {
        return spoken.isEmpty()
                ? ApplicationProtocolConfig.DISABLED
                : new ApplicationProtocolConfig(Protocol.ALPN, SelectorFailureBehavior.NO_ADVERTISE,
                        SelectedListenerFailureBehavior.ACCEPT, spoken);
    }
}
