// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CredentialTest {
    private static final Optional<String> NAME = Optional.of("alice");

    @Test
    void tokenTakesPrecedenceOverCertificate() {
        assertThat(Credential.of(with("token", "t"), NAME)).isEqualTo(new Credential.Token("t"));
        assertThat(Credential.of(new Metadata(), NAME))
                .isEqualTo(new Credential.CommonName("alice"));
        assertThat(Credential.of(new Metadata(), Optional.empty()))
                .isEqualTo(new Credential.None());
    }

    @Test
    void certificateOfAGatewayDoesNotIdentifyTheCaller() {
        assertThat(Credential.of(with("grpcgateway-accept", "*/*"), NAME))
                .isEqualTo(new Credential.None());
    }

    /** A proxy that adds its own token must not give its rights to the caller. */
    @Test
    void firstOfTwoTokensIsUsed() {
        for (String name : new String[]{"token", "authorization"}) {
            Metadata headers = with(name, "caller");
            headers.merge(with(name, "proxy"));
            assertThat(Credential.of(headers, NAME)).isEqualTo(new Credential.Token("caller"));
        }
    }

    private static Metadata with(String name, String value) {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value);
        return headers;
    }
}
