// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.remote.internal.destination.s3;

import io.jangada.remote.internal.output.CommandFailure;
import io.jangada.server.internal.shared.text.FileErrors;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpService;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.http.apache5.ProxyConfiguration;

/** Configures the SDK's HTTP clients: timeouts, proxies and CAs. Public only because the SDK creates an instance. */
public final class S3Http implements SdkHttpService {
    /** A restore reads up to 64 files at once, beside its snapshot and listings. */
    private static final int CONNECTIONS_MAX = 128;

    /** The SDK builds its own clients for STS. Only this property gives them the proxy and AWS_CA_BUNDLE. */
    static void becomeDefault() {
        System.setProperty(SdkSystemSetting.SYNC_HTTP_SERVICE_IMPL.property(),
                S3Http.class.getName());
    }

    @Override
    public SdkHttpClient.Builder<?> createHttpClientBuilder() {
        return builder(S3Settings.of("", "", ""));
    }

    static SdkHttpClient.Builder<?> builder(S3Settings settings) {
        ProxyRoutes routes = new ProxyRoutes(settings);
        Apache5HttpClient.Builder builder = Apache5HttpClient.builder()
                .maxConnections(CONNECTIONS_MAX)
                .connectionTimeout(settings.stallMax()).socketTimeout(settings.stallMax())
                .proxyConfiguration(ProxyConfiguration.builder().useSystemPropertyValues(false)
                        .useEnvironmentVariableValues(false).build())
                .httpRoutePlanner(routes).credentialsProvider(routes.passwords());
        settings.chosenCaFile().map(S3Http::trust)
                .ifPresent(trust -> builder.tlsTrustManagersProvider(() -> trust));
        return builder;
    }

    /* The trust managers of members work only with an SSLEngine, and this client has sockets. */
    private static TrustManager[] trust(S3Settings.Value file) {
        try (InputStream in = new FileInputStream(file.text())) {
            KeyStore authorities = KeyStore.getInstance(KeyStore.getDefaultType());
            authorities.load(null, null);
            for (Certificate one : CertificateFactory.getInstance("X.509")
                    .generateCertificates(in)) {
                authorities.setCertificateEntry("ca-" + authorities.size(), one);
            }
            if (authorities.size() == 0) {
                throw file.refused("an empty file");
            }
            var factory = TrustManagerFactory
                    .getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(authorities);
            return factory.getTrustManagers();
        } catch (GeneralSecurityException ignored) {
            throw file.refused("not a file of PEM certificates");
        } catch (IOException unreadable) {
            throw CommandFailure.badArguments(
                    "cannot read " + file.source() + " " + FileErrors.message(unreadable));
        }
    }
}
