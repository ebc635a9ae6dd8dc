// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.config;

import java.util.Locale;

/**
 * One of etcd's flags. Immutable.
 *
 * @param name without dashes
 * @param group the heading in the help text
 * @param kind the type of its value
 * @param byDefault the default value, as text
 * @param use whether the flag has an effect
 * @param text the effect, or the reason why there is none
 */
public record Flag(String name, String group, Kind kind, String byDefault, Use use, String text) {

    /** The type of a flag's value. */
    public enum Kind {
        /** Any text. */
        STRING,
        /** {@code http://host:port}, separated by commas. */
        URLS,
        /** {@code new} or {@code existing}. */
        STATE,
        /** Go's spellings of true and false. The flag without a value means true. */
        BOOL,
        /** An integer. */
        NUMBER,
        /** An integer from 0 on. */
        UNSIGNED,
        /** Go's durations, such as {@code 1h30m}; in a file, nanoseconds. */
        DURATION,
        /** A flag of an earlier version of etcd: it accepts any value and ignores it. */
        DROPPED
    }

    /** Whether the next argument is never its value: a value can only follow after {@code =}. */
    boolean isSwitch() {
        return kind == Kind.BOOL || kind == Kind.DROPPED;
    }

    /** Whether a flag has an effect. */
    public enum Use {
        /** The flag works as in etcd. */
        USED,
        /** The flag is accepted. The log says once that it has no effect. */
        IGNORED,
        /** Only the default is accepted: it would be unsafe to ignore another value. */
        REFUSED
    }

    /** The environment variable for the flag, without its prefix: {@code DATA_DIR} for {@code data-dir}. */
    public String variable() {
        return name.toUpperCase(Locale.ROOT).replace('-', '_');
    }

    /**
     * Checks that {@code value} has this flag's type.
     *
     * @throws ConfigException if it has not
     */
    public void check(String value) throws ConfigException {
        switch (kind) {
            case STRING, DROPPED -> {
            }
            case URLS -> {
                if (!value.isEmpty()) {
                    var _ = ServerUrl.parseList("--" + name, value);
                }
            }
            case STATE -> {
                var _ = InitialClusterState.parse(value);
            }
            case BOOL -> {
                boolean _ = GoValues.bool("--" + name, value);
            }
            case NUMBER -> {
                long _ = GoValues.number("--" + name, value);
            }
            case UNSIGNED -> {
                long _ = GoValues.unsigned("--" + name, value);
            }
            case DURATION -> {
                var _ = GoDuration.parse("--" + name, GoDuration.withoutSign(value));
            }
        }
    }
}
