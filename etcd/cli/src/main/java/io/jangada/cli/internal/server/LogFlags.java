// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.server;

import io.jangada.cli.log.Logging;
import io.jangada.server.config.ConfigException;
import io.jangada.server.config.FlagValues;
import io.jangada.server.config.LogRotation;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** A member's flags for its log, parsed and checked. Immutable. */
record LogFlags(String level, String format, List<String> outputs, Optional<LogRotation> rotation) {

    /** Throws if one of the flags is invalid. Opens no file. */
    static LogFlags of(FlagValues flags) throws ConfigException {
        String format = flags.text("log-format");
        return new LogFlags(oneOf("log-level", level(flags.text("log-level")), Logging.LEVELS),
                oneOf("log-format", format.isEmpty() ? "json" : format, Logging.FORMATS),
                LogRotation.outputs(flags), LogRotation.of(flags));
    }

    /** Makes this process log as the flags say. */
    void configure() throws ConfigException {
        if (rotation.isPresent()) {
            Logging.configure(level, format, outputs, rotation.get());
        } else {
            Logging.configure(level, format, outputs);
        }
    }

    /** Replaces the additional names that etcd's logger has for levels. */
    private static String level(String text) {
        String small = text.toLowerCase(Locale.ROOT);
        return switch (small) {
            case "" -> "info";
            case "warning" -> "warn";
            case "dpanic" -> "panic";
            default -> small;
        };
    }

    private static String oneOf(String name, String value, List<String> allowed)
            throws ConfigException {
        if (!allowed.contains(value)) {
            throw new ConfigException("--" + name + " is \"" + value
                    + "\", must be one of " + String.join(", ", allowed));
        }
        return value;
    }
}
