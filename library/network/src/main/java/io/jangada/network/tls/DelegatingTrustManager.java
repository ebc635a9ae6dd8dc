// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tls;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509TrustManager;

/** Asks the application's trust manager, and then checks the names as {@link NamedTrustManager} does. Immutable. */
final class DelegatingTrustManager extends EngineTrustManager {
    private final X509TrustManager trust;
    private final CertificateNames names;

    DelegatingTrustManager(X509TrustManager trust, CertificateNames names) {
        this.trust = trust;
        this.names = names;
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
            throws CertificateException {
        if (trust instanceof X509ExtendedTrustManager extended) {
            extended.checkClientTrusted(chain, type, engine);
        } else {
            trust.checkClientTrusted(chain, type);
        }
        names.check(chain[0]);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
            throws CertificateException {
        if (trust instanceof X509ExtendedTrustManager extended) {
            extended.checkServerTrusted(chain, type, engine);
        } else {
            trust.checkServerTrusted(chain, type);
        }
        names.check(chain[0]);
        CertificateNames.requireFor(dialedHost(engine), chain[0]);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return trust.getAcceptedIssuers();
    }
}
