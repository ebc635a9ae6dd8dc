// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.config;

import io.jangada.network.tls.PeerTls;
import io.jangada.network.tls.TlsOptions;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/**
 * What is left of {@code --cipher-suites} on this JDK. Immutable.
 *
 * @param dropped the chosen suites of TLS 1.2 that the JDK lacks or disables
 * @param lacks12 whether TLS 1.2 is enabled, but has no suite
 * @param has13 whether TLS 1.3 is enabled
 */
record OfferedSuites(List<String> dropped, boolean lacks12, boolean has13) {

    /** One result for each distinct choice of the two sides. Without a choice, this does not start the JDK's TLS. */
    static List<OfferedSuites> of(TlsConfig tls) {
        return Stream.of(tls.clients(), tls.peers()).flatMap(side -> options(side).stream())
                .filter(options -> !options.cipherSuites().isEmpty())
                .map(options -> of(options, supported())).distinct().toList();
    }

    static OfferedSuites of(TlsOptions options, Set<String> supported) {
        List<String> chosen = options.cipherSuites().stream().filter(one -> !GoTls.isOf13(one))
                .distinct().toList();
        List<String> dropped = chosen.stream().filter(one -> !supported.contains(one)).toList();
        return new OfferedSuites(dropped,
                dropped.equals(chosen) && options.versions().contains("TLSv1.2"),
                options.versions().contains("TLSv1.3"));
    }

    private static Optional<TlsOptions> options(TlsSide side) {
        return switch (side) {
            case TlsSide.Plain _ -> Optional.empty();
            case TlsSide.SelfMade made -> Optional.of(made.options());
            case TlsSide.Files(PeerTls files) -> Optional.of(files.options());
        };
    }

    /* The JDK leaves out what the security property jdk.tls.disabledAlgorithms names. */
    private static Set<String> supported() {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(new KeyManager[0], new TrustManager[0], null);
            return Set.of(context.getSupportedSSLParameters().getCipherSuites());
        } catch (GeneralSecurityException missing) {
            throw new IllegalStateException(
                    "cannot initialize TLS with this JDK; check its security providers", missing);
        }
    }

    /** Throws if no handshake could succeed. */
    void check() throws ConfigException {
        if (lacks12 && !has13) {
            throw new ConfigException(
                    "--cipher-suites has no suite that this JDK offers for TLS 1.2,"
                            + " and --tls-max-version turns off TLS 1.3: add a suite such as"
                            + " TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256, or allow TLS 1.3");
        }
    }

    /** Lines for the log. */
    List<String> notes() {
        List<String> notes = new ArrayList<>();
        dropped.forEach(suite -> notes.add("--cipher-suites has " + suite
                + ", which the member does not offer, because this JDK disables it"));
        if (lacks12) {
            notes.add(
                    "--cipher-suites has no usable suite for TLS 1.2, so the member offers only TLS 1.3");
        }
        return notes;
    }
}
