// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.proof.torture;

import java.util.Arrays;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/** The kinds of faults. Their names on the command line are in lower case, with dashes. */
public enum FaultKind {
    /** Kills one member with SIGKILL, and restarts it. */
    KILL,
    /** Kills all members with SIGKILL, and restarts them. */
    KILL_ALL,
    /** Stops one member with SIGSTOP, and continues it with SIGCONT. */
    PAUSE,
    /** Holds back the bytes between some members, in one direction or in both. */
    PARTITION,
    /** Delays the bytes between some members. */
    DELAY,
    /** Breaks the connections between some members, and refuses new ones. */
    DROP,
    /** Changes bytes between some members. Only for servers that verify what they receive. */
    CORRUPT,
    /** Restarts one member with a wrong wall clock. */
    CLOCK,
    /** Fills up the file system of one member. */
    DISK;

    /** The name on the command line. */
    public String flag() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /**
     * Parses a list of names, separated by commas.
     *
     * @throws IllegalArgumentException if a name is unknown
     */
    public static Set<FaultKind> parse(String list) {
        Set<FaultKind> kinds = EnumSet.noneOf(FaultKind.class);
        for (String name : list.split(",", -1)) {
            kinds.add(Arrays.stream(values()).filter(kind -> kind.flag().equals(name.trim()))
                    .findFirst().orElseThrow(() -> new IllegalArgumentException(
                            "unknown fault: \"" + name + "\"; the faults are " + all())));
        }
        return kinds;
    }

    private static String all() {
        return Arrays.stream(values()).map(FaultKind::flag).collect(Collectors.joining(", "));
    }
}
