// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.config;

import java.util.List;
import java.util.Optional;

/**
 * The flags of etcd 3.4 to 3.6 that 3.7 no longer has. A member that replaces such an etcd gets its command line. So it accepts the values
 * that had no effect there either, and says what to do about the others. Immutable.
 */
final class RemovedFlags {
    private static final String NO_DISCOVERY = "v2 discovery is not supported. A member that has data needs no"
            + " discovery, and a new cluster can use --discovery-endpoints";
    private static final List<Flag> ALL = List.of(
            off("enable-v2", Flag.Kind.BOOL, "false",
                    "there is no v2 API, so clients must use the v3 API"),
            off("proxy", Flag.Kind.STRING, "off",
                    "there is no v2 proxy. Without the flag, this process runs as a cluster member"),
            off("discovery", Flag.Kind.STRING, "", NO_DISCOVERY),
            off("discovery-proxy", Flag.Kind.STRING, "", NO_DISCOVERY),
            off("debug", Flag.Kind.BOOL, "false", "use --log-level"),
            off("log-package-levels", Flag.Kind.STRING, "", "use --log-level"),
            off("log-output", Flag.Kind.STRING, "default", "use --log-outputs"),
            ofProxy("proxy-failure-wait"), ofProxy("proxy-refresh-interval"),
            ofProxy("proxy-dial-timeout"),
            ofProxy("proxy-write-timeout"), ofProxy("proxy-read-timeout"));

    private RemovedFlags() {}

    static Optional<Flag> find(String name) {
        return ALL.stream().filter(flag -> flag.name().equals(name)).findFirst();
    }

    /** Refuses a well-formed {@code value} that turns a removed feature on. */
    static void requireOff(Flag flag, String value) throws FlagSyntaxException, ConfigException {
        boolean isOn = flag.isSwitch()
                ? GoValues.bool("--" + flag.name(), value)
                : !value.equals(flag.byDefault());
        if (isOn && flag.use() == Flag.Use.REFUSED) {
            throw new FlagSyntaxException("flag provided but not defined: -" + flag.name()
                    + ". Remove this flag, which only older etcd versions support: " + flag.text());
        }
    }

    private static Flag off(String name, Flag.Kind kind, String value, String advice) {
        return new Flag(name, "", kind, value, Flag.Use.REFUSED, advice);
    }

    private static Flag ofProxy(String name) {
        return new Flag(name, "", Flag.Kind.UNSIGNED, "", Flag.Use.IGNORED, "");
    }
}
