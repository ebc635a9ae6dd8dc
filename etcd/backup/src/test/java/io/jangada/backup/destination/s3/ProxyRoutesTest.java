// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.destination.s3;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.time.Duration;
import java.util.Map;
import org.apache.hc.client5.http.protocol.HttpClientContext;
import org.apache.hc.core5.http.HttpHost;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Only chooses routes, and connects to nothing. */
class ProxyRoutesTest {
    @ParameterizedTest
    @CsvSource({"https://s3.site.test, '', http://for-tls.test:1",
        "http://s3.site.test, '', http://plain.test:2",
        "https://s3.site.test, *, null", "https://s3.site.test, 'a, .Site.test', null",
        "https://s3.site.test, site.test:443, null",
        "https://s3.site.test, 'ite.test,site.test:80,127.0.0.0/8', http://for-tls.test:1",
        "https://127.0.1.9, 127.0.0.0/23, null",
        "https://127.0.1.9, '127.0.0.0/24,::/0', http://for-tls.test:1"})
    void requestTakesTheProxyOfItsSchemeUnlessItsHostIsExcepted(URI target, String exceptions,
            String proxy) {
        ProxyRoutes routes = new ProxyRoutes(new S3Settings("", "", "", "",
                Map.of("HTTPS_PROXY", "http://for-tls.test:1", "http_proxy", "plain.test:2",
                        "NO_PROXY", exceptions),
                Duration.ZERO));

        assertThat(String.valueOf(
                routes.determineProxy(HttpHost.create(target), HttpClientContext.create())))
                .isEqualTo(proxy);
    }
}
