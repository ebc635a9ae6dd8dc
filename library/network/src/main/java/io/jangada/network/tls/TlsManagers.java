// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tls;

import static java.util.Objects.requireNonNull;

import io.jangada.network.internal.JarCheck;
import io.netty.handler.ssl.ClientAuth;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.UnrecoverableKeyException;
import java.util.Collections;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509TrustManager;

/**
 * Mutual TLS from Java's key stores or key managers; {@link PeerTls} takes PEM files. It uses {@link TlsOptions#DEFAULT}. Whatever the trust
 * manager accepts, a server's certificate must also have the host name that was dialed. Immutable.
 */
public final class TlsManagers {
    private final KeyManager keys;
    private final X509TrustManager trust;
    private final List<String> allowedCommonNames;

    private TlsManagers(KeyManager keys, X509TrustManager trust, List<String> allowedCommonNames) {
        this.keys = keys;
        this.trust = trust;
        this.allowedCommonNames = List.copyOf(allowedCommonNames);
    }

    /**
     * Uses your managers. Handshakes ask them anew, so they may rotate certificates. They must not block.
     *
     * @throws IllegalArgumentException unless they are an {@link X509ExtendedKeyManager} and an {@link X509TrustManager}
     */
    public static TlsManagers of(KeyManager keys, TrustManager trust) {
        // An SSLEngine gets no key from a plain X509KeyManager.
        return new TlsManagers(as(X509ExtendedKeyManager.class, requireNonNull(keys, "keys")),
                as(X509TrustManager.class, requireNonNull(trust, "trust")), List.of());
    }

    /**
     * Uses the present content of two loaded key stores, such as those of {@link KeyStore#getInstance(java.io.File, char[])}.
     *
     * @param keys has this end's private key and certificate
     * @param keyPassword the password of that key
     * @param trusted has the certificates of the trusted CAs
     * @throws IllegalArgumentException if a store is not loaded or lacks that content, or the password is wrong
     */
    public static TlsManagers of(KeyStore keys, char[] keyPassword, KeyStore trusted) {
        try {
            requireKey(requireNonNull(keys, "keys"));
            // For null, the JDK would trust all public CAs.
            if (requireNonNull(trusted, "trusted").size() == 0) {
                throw new IllegalArgumentException(
                        "the trust store is empty; a PKCS #12 file may need its password to show its certificates");
            }
            var keyFactory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            keyFactory.init(keys, keyPassword);
            var trustFactory = TrustManagerFactory
                    .getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trustFactory.init(trusted);
            return of(keyFactory.getKeyManagers()[0], trustFactory.getTrustManagers()[0]);
        } catch (UnrecoverableKeyException e) {
            throw new IllegalArgumentException("keyPassword does not unlock a key of the key store",
                    e);
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException("a key store is unusable: " + e.getMessage(), e);
        }
    }

    private static void requireKey(KeyStore keys) throws KeyStoreException {
        List<String> aliases = Collections.list(keys.aliases());
        for (String alias : aliases) {
            if (keys.getCertificateChain(alias) != null) {
                return;
            }
        }
        throw new IllegalArgumentException(
                "the key store has no private key with a certificate; its aliases are " + aliases);
    }

    private static <T> T as(Class<T> type, Object manager) {
        if (!type.isInstance(manager)) {
            throw new IllegalArgumentException(
                    manager.getClass().getName() + " is not an " + type.getSimpleName());
        }
        return type.cast(manager);
    }

    /** Accepts only other ends whose certificates have one of these common names. An empty list accepts any name. */
    public TlsManagers withAllowedCommonNames(List<String> value) {
        return new TlsManagers(keys, trust, value);
    }

    /**
     * Creates Netty's contexts for both directions.
     *
     * @throws IOException if the JDK's TLS refuses the managers
     */
    public TlsContexts.Contexts contexts() throws IOException {
        JarCheck.requireNetty();
        var checked = new DelegatingTrustManager(trust,
                new CertificateNames(allowedCommonNames, List.of()));
        ContextBuilder builder = new ContextBuilder(TlsOptions.DEFAULT);
        try {
            return new TlsContexts.Contexts(builder.acceptor(keys, checked, ClientAuth.REQUIRE),
                    builder.dialer().keyManager(keys).trustManager(checked).build());
        } catch (GeneralSecurityException e) {
            throw new IOException("the key manager and the trust manager cannot be used for TLS: "
                    + e.getMessage(), e);
        }
    }
}
