// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tls;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/** A trust manager that refuses each connection without an {@link SSLEngine}. */
abstract class EngineTrustManager extends X509ExtendedTrustManager {
    /*
     * gRPC does not remove the port from names that are invalid by the standard, such as names with
     * an underscore.
     */
    static String dialedHost(SSLEngine engine) throws CertificateException {
        String dialed = engine.getPeerHost();
        if (dialed == null) {
            throw withoutEngine();
        }
        int colon = dialed.indexOf(':');
        return colon >= 0 && colon == dialed.lastIndexOf(':')
                ? dialed.substring(0, colon)
                : dialed;
    }

    /*
     * Netty's connections always have an engine. Without one, the host name of the connection is
     * unknown.
     */
    private static CertificateException withoutEngine() {
        return new CertificateException(
                "cannot verify the certificate's host name without an SSLEngine");
    }

    @Override
    public final void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
            throws CertificateException {
        throw withoutEngine();
    }

    @Override
    public final void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
            throws CertificateException {
        throw withoutEngine();
    }

    @Override
    public final void checkClientTrusted(X509Certificate[] chain, String type)
            throws CertificateException {
        throw withoutEngine();
    }

    @Override
    public final void checkServerTrusted(X509Certificate[] chain, String type)
            throws CertificateException {
        throw withoutEngine();
    }
}
