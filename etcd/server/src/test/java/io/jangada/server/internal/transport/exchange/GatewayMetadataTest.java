// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpScheme;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class GatewayMetadataTest {
    private final HttpHeaders headers = new DefaultHttpHeaders();

    @Test
    void authorizationAndGrpcMetadataAreForwarded() {
        headers.set("Authorization", "token").set("Grpc-Metadata-HasLeader", "true")
                .set("Grpc-Metadata-Blob-Bin", "AA==").set("Grpc-Metadata-!", "x")
                .set("Grpc-Metadata-Grpc-Timeout", "x").set("Cookie", "secret");
        Metadata metadata = GatewayMetadata.of(headers);
        assertThat(value(metadata, "authorization")).isEqualTo("token");
        assertThat(value(metadata, "hasleader")).isEqualTo("true");
        assertThat(value(metadata, "grpcgateway-accept")).isEqualTo("*/*");
        assertThat(metadata.keys()).hasSize(3);
    }

    @Test
    void webSocketProtocolMayCarryTheAuthorization() {
        headers.set("Sec-WebSocket-Protocol", "Bearer, abc.1");
        assertThat(socketAuthorization(HttpScheme.HTTP))
                .isEqualTo("Bearer abc.1");
        assertThat(value(GatewayMetadata.of(headers), "authorization")).isNull();
        headers.set("Sec-WebSocket-Protocol", "other, abc.1");
        assertThat(socketAuthorization(HttpScheme.HTTP)).isNull();
    }

    @Test
    void cookieCountsOnlyForAWebSocketWithoutAnotherAuthorization() {
        headers.add("Cookie", "mytoken=x; ;=; token=\"; token").add("Cookie", "a=b; token=abc.1");
        assertThat(socketAuthorization(HttpScheme.HTTP)).isEqualTo("Bearer abc.1");
        assertThat(value(GatewayMetadata.of(headers), "authorization")).isNull();
        headers.set("Sec-WebSocket-Protocol", "Bearer, def.2");
        assertThat(socketAuthorization(HttpScheme.HTTP)).isEqualTo("Bearer def.2");
    }

    @Test
    void cookieCountsForAPageOfTheSameOrigin() {
        headers.set("Cookie", "token=abc.1").set("Host", "a.test").set("Origin", "https://a.test");
        assertThat(socketAuthorization(HttpScheme.HTTPS)).isEqualTo("Bearer abc.1");
        assertThat(socketAuthorization(HttpScheme.HTTP)).isNull();
        for (String scheme : new String[]{"https", "wss", "https, http"}) {
            headers.set("X-Forwarded-Proto", scheme);
            assertThat(socketAuthorization(HttpScheme.HTTP)).isEqualTo("Bearer abc.1");
        }
        headers.set("Origin", "http://a.test");
        assertThat(socketAuthorization(HttpScheme.HTTP)).isNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "null", "http://a.test", "https://a.test:8443", "https://b.a.test",
        "https://a.test.b.test"})
    void pageOfAnotherOriginGainsNothingByTheCookie(String origin) {
        headers.set("Cookie", "token=abc.1").set("Host", "a.test").set("Origin", origin);
        assertThat(socketAuthorization(HttpScheme.HTTPS)).isNull();
        headers.remove("Origin").set("Sec-WebSocket-Origin", origin);
        assertThat(socketAuthorization(HttpScheme.HTTPS)).isNull();
    }

    private @Nullable String socketAuthorization(HttpScheme scheme) {
        return value(GatewayMetadata.ofWebSocket(headers, scheme), "authorization");
    }

    private static @Nullable String value(Metadata metadata, String name) {
        return metadata.get(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER));
    }
}
