// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.config;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;

/**
 * The connection to the registry, an etcd where the members of a new cluster register: the flags {@code --discovery-...}. Immutable;
 * {@code toString} has no password.
 *
 * @param token the name of the new cluster in the registry; also the cluster's token
 * @param endpoints {@code host:port}, with or without {@code http://} or {@code https://}; at least one
 * @param times the timeouts
 * @param tls the encryption
 * @param user empty for none
 * @param password of the user
 */
public record RegistryConfig(String token, List<String> endpoints, Times times, Tls tls,
        String user, String password) {

    /**
     * The timeouts of the connection.
     *
     * @param dial for connecting
     * @param request for an answer, once connected
     * @param keepalive between two pings
     * @param keepaliveTimeout for the answer to a ping
     */
    public record Times(Duration dial, Duration request, Duration keepalive,
            Duration keepaliveTimeout) {
        /** etcd's defaults. */
        public static final Times DEFAULT = new Times(Duration.ofSeconds(2), Duration.ofSeconds(5),
                Duration.ofSeconds(2), Duration.ofSeconds(6));
    }

    /**
     * The encryption of the connection.
     *
     * @param byDefault whether endpoints without a scheme use TLS
     * @param takesEveryone accepts any certificate without a check: for tests only
     * @param certificate file with the member's own certificate, PEM; may be empty
     * @param key file with its private key, PEM; empty without a certificate
     * @param authority file with the CA certificates for the registry, PEM; empty for those of the JDK
     */
    public record Tls(boolean byDefault, boolean takesEveryone, String certificate, String key,
            String authority) {
        /** No TLS, unless an endpoint is {@code https}. */
        public static final Tls PLAIN = new Tls(false, false, "", "", "");
    }

    public RegistryConfig {
        endpoints = List.copyOf(endpoints);
    }

    /**
     * Parses {@code flags}.
     *
     * @throws ConfigException if a part is missing
     */
    static RegistryConfig of(FlagValues flags) throws ConfigException {
        String token = flags.text("discovery-token");
        List<String> endpoints = Arrays
                .stream(flags.text("discovery-endpoints").split(",", -1)).map(String::strip)
                .filter(one -> !one.isEmpty()).toList();
        if (token.isEmpty() || endpoints.isEmpty()) {
            throw new ConfigException(
                    "--discovery-token and --discovery-endpoints must be set together");
        }
        String user = flags.text("discovery-user");
        String password = flags.text("discovery-password");
        int colon = user.indexOf(':');
        if (!user.isEmpty() && password.isEmpty()) {
            if (colon < 0) {
                throw new ConfigException(
                        "--discovery-user has no password: use the form user:password, or set"
                                + " --discovery-password");
            }
            password = user.substring(colon + 1);
            user = user.substring(0, colon);
        }
        return new RegistryConfig(token, endpoints, times(flags), tls(flags), user, password);
    }

    private static Times times(FlagValues flags) throws ConfigException {
        return new Times(positive(flags, "discovery-dial-timeout"),
                positive(flags, "discovery-request-timeout"),
                positive(flags, "discovery-keepalive-time"),
                positive(flags, "discovery-keepalive-timeout"));
    }

    private static Duration positive(FlagValues flags, String name) throws ConfigException {
        Duration value = flags.duration(name);
        if (value.toMillis() < 1) {
            throw new ConfigException("--" + name + " is " + flags.text(name)
                    + ", must be at least 1 ms");
        }
        return value;
    }

    private static Tls tls(FlagValues flags) throws ConfigException {
        String certificate = flags.text("discovery-cert");
        String key = flags.text("discovery-key");
        String authority = flags.text("discovery-cacert");
        if (certificate.isEmpty() != key.isEmpty()) {
            throw new ConfigException("--discovery-cert and --discovery-key must be set together");
        }
        boolean isAsked = !certificate.isEmpty() || !authority.isEmpty()
                || !flags.bool("discovery-insecure-transport");
        return new Tls(isAsked, flags.bool("discovery-insecure-skip-tls-verify"), certificate, key,
                authority);
    }

    @Override
    public String toString() {
        return token + " at " + String.join(",", endpoints);
    }
}
