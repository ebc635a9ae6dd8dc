// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.destination.s3;

import com.google.common.collect.Iterables;
import io.jangada.server.internal.text.CaBundle;
import io.jangada.server.internal.text.FileErrors;
import io.jangada.toolclient.output.CommandFailure;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/** Chooses the CAs for the store, and for the sources of credentials. */
final class S3Trust {
    private S3Trust() {}

    /** Empty if the JDK's CAs apply. */
    static Optional<TrustManager[]> forStore(S3Settings settings) {
        return settings.chosenCaFile().map(file -> managers(read(file)));
    }

    /** Here --s3-cacert adds to the other CAs, because a private gateway to S3 may go with Amazon's STS. */
    static Optional<TrustManager[]> forSts(S3Settings settings) {
        return settings.chosenCaFile().map(file -> managers(Iterables.concat(read(file),
                settings.configuredCaFile().map(S3Trust::read).orElseGet(S3Trust::ofJdk))));
    }

    /** The SDK asks a container's agent through the JDK's client, which only has a global setting. */
    static void addToJdkClient(S3Settings.Value file) {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, managers(Iterables.concat(read(file), ofJdk())), null);
            HttpsURLConnection.setDefaultSSLSocketFactory(context.getSocketFactory());
        } catch (GeneralSecurityException unsupported) {
            throw new IllegalStateException(unsupported);
        }
    }

    /** Whether {@code file} exists, and has certificates. */
    static boolean canRead(S3Settings.Value file) {
        try {
            return !read(file).isEmpty();
        } catch (CommandFailure _) {
            return false;
        }
    }

    private static List<Certificate> read(S3Settings.Value file) {
        try (InputStream in = new FileInputStream(file.text())) {
            List<Certificate> all = CaBundle.parse(in.readAllBytes());
            if (all.isEmpty()) {
                throw file.refused("but that file is empty");
            }
            return all;
        } catch (GeneralSecurityException _) {
            throw file.refused("but must be a file of PEM certificates");
        } catch (IOException unreadable) {
            throw CommandFailure.badArguments(
                    "cannot read " + file.source() + " " + FileErrors.message(unreadable));
        }
    }

    private static List<Certificate> ofJdk() {
        try {
            var factory = TrustManagerFactory
                    .getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init((KeyStore) null);
            return List.of(((X509TrustManager) factory.getTrustManagers()[0]).getAcceptedIssuers());
        } catch (GeneralSecurityException unsupported) {
            throw new IllegalStateException(unsupported);
        }
    }

    /* The trust managers of members work only with an SSLEngine, and these clients have sockets. */
    private static TrustManager[] managers(Iterable<Certificate> certificates) {
        try {
            KeyStore authorities = KeyStore.getInstance(KeyStore.getDefaultType());
            authorities.load(null, null);
            for (Certificate one : certificates) {
                authorities.setCertificateEntry("ca-" + authorities.size(), one);
            }
            var factory = TrustManagerFactory
                    .getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(authorities);
            return factory.getTrustManagers();
        } catch (GeneralSecurityException | IOException unsupported) {
            throw new IllegalStateException(unsupported);
        }
    }
}
