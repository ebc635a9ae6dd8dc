// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.auth;

import io.grpc.Metadata;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The proof of a caller's identity. Immutable; {@code toString} does not reveal it. */
public sealed interface Credential {
    /** No proof. */
    record None() implements Credential {}

    /** A token. */
    record Token(String text) implements Credential {
        @Override
        public String toString() {
            return "Token[]";
        }
    }

    /** The common name of the client certificate, which was verified for the connection. */
    record CommonName(String user) implements Credential {}

    /**
     * The credential of a call: its token, or otherwise the common name. If an HTTP gateway made the call, the
     * certificate is not the client's, so its name does not count (etcd: AuthInfoFromCtx, AuthInfoFromTLS).
     */
    static Credential of(Metadata headers, Optional<String> commonName) {
        String token = first(headers, Headers.TOKEN);
        String text = token == null ? first(headers, Headers.AUTHORIZATION) : token;
        if (text != null) {
            return new Token(text.startsWith(Headers.BEARER)
                    ? text.substring(Headers.BEARER.length())
                    : text);
        }
        return headers.containsKey(Headers.GATEWAY)
                ? new None()
                : commonName.<Credential>map(CommonName::new).orElseGet(None::new);
    }

    /* A proxy may add its own token after the caller's. The caller's permissions count (etcd: AuthInfoFromCtx). */
    private static @Nullable String first(Metadata headers, Metadata.Key<String> name) {
        Iterable<String> all = headers.getAll(name);
        return all == null ? null : all.iterator().next();
    }

    /** The names of etcd's metadata. */
    final class Headers {

        private static final Metadata.Key<String> TOKEN = ascii("token");
        private static final Metadata.Key<String> AUTHORIZATION = ascii("authorization");
        private static final Metadata.Key<String> GATEWAY = ascii("grpcgateway-accept");
        private static final String BEARER = "Bearer ";

        private Headers() {}

        private static Metadata.Key<String> ascii(String name) {
            return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
        }
    }
}
