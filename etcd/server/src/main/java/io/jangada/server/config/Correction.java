// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.config;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The replacement for a value that the flag's type allows but no member can use. As in etcd, the member starts nevertheless. Immutable.
 *
 * @param value the value to use; the given one if it is valid
 * @param why the reason for the replacement
 */
record Correction(String value, String why) {
    /** The flags for which 0 stands for the default. */
    private static final Set<String> ZERO_IS_DEFAULT = Set.of("snapshot-count",
            "snapshot-catchup-entries", "auth-token-ttl", "self-signed-cert-validity",
            "max-concurrent-streams", "watch-progress-notify-interval");
    private static final Duration PROGRESS_MIN = Duration.ofMillis(100);
    private static final int BCRYPT_COST_MIN = 4;
    private static final int BCRYPT_COST_MAX = 31;
    private static final List<String> JWT_OPTIONS = List.of("pub-key=", "priv-key=",
            "sign-method=", "ttl=");

    /**
     * Corrects {@code value}.
     *
     * @throws ConfigException if the flag's type does not allow it
     */
    static Correction of(Flag flag, String value) throws ConfigException {
        String named = "--" + flag.name();
        boolean isFlagOfEtcd = !flag.group().equals("Only in Jangada");
        if (flag.kind() == Flag.Kind.DURATION && isFlagOfEtcd && value.startsWith("-")) {
            Correction zero = of(flag, "0s");
            return new Correction(zero.value, "a duration cannot be negative");
        }
        if (ZERO_IS_DEFAULT.contains(flag.name()) && isZero(flag, value)) {
            return new Correction(flag.byDefault(), "0 selects the default");
        }
        return switch (flag.name()) {
            case "max-request-bytes" -> GoValues.unsigned(named,
                    value) > ServerConfig.REQUEST_BYTES_MAX
                            ? new Correction("" + ServerConfig.REQUEST_BYTES_MAX,
                                    "a larger request would not fit into the log")
                            : new Correction(value, "");
            case "watch-progress-notify-interval" -> GoDuration.parse(named, value)
                    .compareTo(PROGRESS_MIN) < 0
                            ? new Correction(PROGRESS_MIN.toMillis() + "ms",
                                    "shorter intervals are not supported")
                            : new Correction(value, "");
            case "bcrypt-cost" -> {
                long cost = GoValues.unsigned(named, value);
                yield cost < BCRYPT_COST_MIN || cost > BCRYPT_COST_MAX
                        ? new Correction(flag.byDefault(),
                                "bcrypt allows costs from " + BCRYPT_COST_MIN + " to "
                                        + BCRYPT_COST_MAX)
                        : new Correction(value, "");
            }
            case "compaction-batch-limit" -> GoValues.number(named, value) < 0
                    ? new Correction(flag.byDefault(), "the batch size cannot be negative")
                    : new Correction(value, "");
            case "auth-token" -> new Correction(withoutUnknownOptions(value),
                    "unknown jwt options are ignored");
            default -> new Correction(value, "");
        };
    }

    private static boolean isZero(Flag flag, String value) throws ConfigException {
        return flag.kind() == Flag.Kind.DURATION
                ? GoDuration.parse("--" + flag.name(), GoDuration.withoutSign(value)).isZero()
                : GoValues.unsigned("--" + flag.name(), value) == 0;
    }

    /* A part that is not NAME=VALUE stays, so that it is refused later. */
    private static String withoutUnknownOptions(String token) {
        return token.startsWith("jwt,")
                ? Stream.of(token.split(",", -1))
                        .filter(part -> part.equals("jwt") || part.indexOf('=') <= 0
                                || JWT_OPTIONS.stream().anyMatch(part::startsWith))
                        .collect(Collectors.joining(","))
                : token;
    }
}
