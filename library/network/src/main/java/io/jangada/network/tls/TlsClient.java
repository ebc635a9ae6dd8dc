// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tls;

import io.jangada.network.internal.JarCheck;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/**
 * The TLS configuration of a program that is only a client. It follows the same rules as members.
 * Immutable.
 *
 * @param authorityFile the certificates of the trusted authorities, PEM; empty for those of the
 *     operating system
 * @param keys the client's certificate and key; empty for none
 * @param trust whether to check a server's certificate
 */
public record TlsClient(Optional<Path> authorityFile, Optional<KeyFiles> keys, Trust trust) {

    /** Whether the client checks a server's certificate. */
    public enum Trust {
        /**
         * The certificate must lead to a trusted authority, and have the host name that the client
         * has connected to.
         */
        AUTHORITIES,
        /** The client accepts every certificate; for tests only. */
        ANYONE
    }

    /**
     * Reads the files and returns a context builder. The caller adds the application protocols.
     * Blocks.
     *
     * @throws TlsFileException if a file is missing, unreadable or invalid, or the key does not
     *     belong to the certificate
     */
    public SslContextBuilder context() throws TlsFileException {
        JarCheck.requireNetty();
        SslContextBuilder builder = SslContextBuilder.forClient().sslProvider(SslProvider.JDK);
        if (keys.isPresent()) {
            builder.keyManager(new OneKey(TlsMaterial.shown(keys.get())));
        }
        return trust == Trust.ANYONE
                ? ContextBuilder.trustingAnyone(builder)
                : builder.trustManager(authorities());
    }

    /**
     * Like {@link #context}, for a program that drives an {@code SSLEngine} itself. Give each
     * engine the host that it connects to. Blocks.
     *
     * @throws TlsFileException as {@link #context} does
     */
    public SSLContext jdkContext() throws TlsFileException {
        KeyManager[] shown = keys.isPresent()
                ? new KeyManager[]{new OneKey(TlsMaterial.shown(keys.get()))}
                : new KeyManager[0];
        TrustManager[] trusted = trust == Trust.ANYONE
                ? InsecureTrustManagerFactory.INSTANCE.getTrustManagers()
                : new TrustManager[]{authorities()};
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(shown, trusted, null);
            return context;
        } catch (GeneralSecurityException missing) {
            throw new IllegalStateException(
                    "cannot initialize TLS with this JDK; check its security providers", missing);
        }
    }

    private NamedTrustManager authorities() throws TlsFileException {
        if (authorityFile.isPresent()) {
            return NamedTrustManager.of(TlsFiles.authorities(authorityFile.get()));
        }
        return NamedTrustManager.of(SystemAuthorities.all());
    }
}
