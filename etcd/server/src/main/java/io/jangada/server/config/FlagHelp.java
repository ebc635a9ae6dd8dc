// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.config;

/** The help text for the flags. */
public final class FlagHelp {
    private FlagHelp() {}

    /** All flags, by group. */
    public static String text() {
        StringBuilder help = new StringBuilder(
                """
                        Usage: jangada server [FLAGS]

                        Runs a cluster member. The flags and their defaults match etcd 3.7. You can also set a flag such as
                        --data-dir in the environment, as JANGADA_DATA_DIR or ETCD_DATA_DIR, or set all flags in a --config-file.
                        """);
        String group = "";
        for (Flag flag : FlagTable.all().values()) {
            if (!flag.group().equals(group)) {
                group = flag.group();
                help.append('\n').append(group).append(":\n");
            }
            help.append("  --").append(flag.name());
            if (!flag.byDefault().isEmpty()) {
                help.append(" '").append(flag.byDefault()).append('\'');
            }
            help.append("\n        ").append(line(flag)).append('\n');
        }
        return help.toString();
    }

    private static String line(Flag flag) {
        return switch (flag.use()) {
            case USED -> flag.text();
            case IGNORED -> "Accepted without effect: " + flag.text() + ".";
            case REFUSED -> "Refused: " + flag.text() + ".";
        };
    }
}
