// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.client;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The variables of the environment that stand for flags. As in etcd, an empty variable counts as not set.
 *
 * @param environment the variables
 * @param prefixes the beginnings of the variables' names; the first has priority
 */
public record FlagVariables(Map<String, String> environment, List<String> prefixes) {
    /** The prefixes for etcdctl's global flags. */
    public static final List<String> GLOBAL_PREFIXES = List.of("JANGADA_", "ETCDCTL_");

    /** The value for the flag with this long name, such as {@code --dial-timeout}. */
    public Optional<String> text(String flag) {
        String variable = flag.substring(2).toUpperCase(Locale.ROOT).replace('-', '_');
        for (String prefix : prefixes) {
            String value = environment.get(prefix + variable);
            if (value != null && !value.isEmpty()) {
                return Optional.of(value);
            }
        }
        return Optional.empty();
    }

    /** The same for a boolean flag, with Go's short words for true and false written out. */
    public Optional<String> bool(String flag) {
        return text(flag).map(value -> switch (value) {
            case "1", "t", "T" -> "true";
            case "0", "f", "F" -> "false";
            default -> value;
        });
    }
}
