// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.destination.s3;

import java.util.Optional;
import java.util.function.Function;
import javax.net.ssl.TrustManager;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpService;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.http.apache5.ProxyConfiguration;

/** Configures the SDK's HTTP clients: timeouts, proxies and CAs. Public only because the SDK creates an instance. */
public final class S3Http implements SdkHttpService {
    /** A restore reads dozens of files at once, beside its snapshot and listings. */
    private static final int CONNECTIONS_MAX = 128;

    private static final String CA_PROPERTY = "jangada.s3.cacert";
    private static final String ENDPOINT_PROPERTY = "jangada.s3.endpoint";

    /** The SDK builds its own clients for credentials. Only global settings give them the proxy and the CAs. */
    static void becomeDefault(S3Settings settings) {
        System.getProperties().putIfAbsent(SdkSystemSetting.SYNC_HTTP_SERVICE_IMPL.property(),
                S3Http.class.getName());
        System.setProperty(CA_PROPERTY, settings.caFile());
        System.setProperty(ENDPOINT_PROPERTY, settings.endpoint());
        if (SdkSystemSetting.AWS_CONTAINER_CREDENTIALS_FULL_URI.getStringValue().orElse("")
                .startsWith("https:")) {
            settings.chosenCaFile().ifPresent(S3Trust::addToJdkClient);
        }
    }

    @Override
    public SdkHttpClient.Builder<?> createHttpClientBuilder() {
        return builder(
                S3Settings.of(System.getProperty(ENDPOINT_PROPERTY, ""), "",
                        System.getProperty(CA_PROPERTY, ""), ""),
                S3Trust::forSts);
    }

    static SdkHttpClient.Builder<?> forStore(S3Settings settings) {
        return builder(settings, S3Trust::forStore);
    }

    private static SdkHttpClient.Builder<?> builder(S3Settings settings,
            Function<S3Settings, Optional<TrustManager[]>> authorities) {
        ProxyRoutes routes = new ProxyRoutes(settings);
        Apache5HttpClient.Builder builder = Apache5HttpClient.builder()
                .maxConnections(CONNECTIONS_MAX)
                .connectionTimeout(settings.stallMax()).socketTimeout(settings.stallMax())
                .proxyConfiguration(ProxyConfiguration.builder().useSystemPropertyValues(false)
                        .useEnvironmentVariableValues(false).build())
                .httpRoutePlanner(routes).credentialsProvider(routes.passwords());
        authorities.apply(settings)
                .ifPresent(trust -> builder.tlsTrustManagersProvider(() -> trust));
        return builder;
    }
}
