// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.config;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The authentication of users: etcd's flags, parsed and checked. Immutable.
 *
 * @param token the type of tokens ({@code --auth-token})
 * @param simpleTtl how long an unused simple token stays valid ({@code --auth-token-ttl})
 * @param bcryptCost cost of hashing passwords: the logarithm of the number of rounds ({@code --bcrypt-cost})
 */
public record AuthConfig(Token token, Duration simpleTtl, int bcryptCost) {

    /** etcd's defaults: simple tokens, 300 s, cost 10. */
    public static final AuthConfig DEFAULT = new AuthConfig(new Simple(), Duration.ofMinutes(5),
            10);

    private static final Duration JWT_TTL = Duration.ofMinutes(5);

    /** The types of tokens. */
    public sealed interface Token {}

    /** Random letters, which the members remember. */
    public record Simple() implements Token {}

    /**
     * JSON web tokens, which members verify with a key.
     *
     * @param publicKey PEM, for verifying; without it, the public key is derived from the private one
     * @param privateKey PEM, for signing; with HMAC, the shared secret. Without it, this member only verifies tokens
     * @param signMethod such as RS256
     * @param ttl how long a new token is valid
     */
    public record Jwt(Optional<Path> publicKey, Optional<Path> privateKey, String signMethod,
            Duration ttl) implements Token {}

    /**
     * Parses the three flags.
     *
     * @throws ConfigException if an option is malformed, unknown or given twice, or a time is not positive
     */
    public static AuthConfig parse(String token, long simpleTtlSeconds, int bcryptCost)
            throws ConfigException {
        if (simpleTtlSeconds <= 0) {
            throw new ConfigException(
                    "--auth-token-ttl is " + simpleTtlSeconds + " s, must be more than 0 s");
        }
        if (simpleTtlSeconds > GoDuration.MAX.toSeconds()) {
            throw new ConfigException("--auth-token-ttl is " + simpleTtlSeconds
                    + " s, must be at most " + GoDuration.MAX.toSeconds() + " s");
        }
        List<String> parts = List.of(token.split(",", -1));
        Map<String, String> options = new HashMap<>();
        for (String part : parts.subList(1, parts.size())) {
            int equals = part.indexOf('=');
            if (equals <= 0 || options.put(part.substring(0, equals),
                    part.substring(equals + 1)) != null) {
                throw new ConfigException(
                        "--auth-token: \"" + part
                                + "\" must have the form name=value, and each name may appear only once");
            }
        }
        Token kind = switch (parts.getFirst()) {
            case "simple", "" -> new Simple();
            case "jwt" -> jwt(options);
            default -> throw new ConfigException("--auth-token is \"" + parts.getFirst()
                    + "\", must be simple or jwt");
        };
        return new AuthConfig(kind, Duration.ofSeconds(simpleTtlSeconds), bcryptCost);
    }

    private static Jwt jwt(Map<String, String> options) throws ConfigException {
        for (String name : options.keySet()) {
            if (!List.of("pub-key", "priv-key", "sign-method", "ttl").contains(name)) {
                throw new ConfigException(
                        "--auth-token: jwt has no option " + name + "; the options are"
                                + " sign-method, pub-key, priv-key and ttl");
            }
        }
        String method = options.getOrDefault("sign-method", "");
        if (method.isEmpty()) {
            throw new ConfigException(
                    "--auth-token: jwt needs a sign-method, such as sign-method=RS256");
        }
        String ttl = options.getOrDefault("ttl", "");
        return new Jwt(Optional.ofNullable(options.get("pub-key")).map(Path::of),
                Optional.ofNullable(options.get("priv-key")).map(Path::of), method,
                ttl.isEmpty() ? JWT_TTL : GoDuration.parse("--auth-token: ttl", ttl));
    }
}
