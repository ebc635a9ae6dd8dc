// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.bench;

import java.util.Locale;

/** The operation of a run's requests. */
public enum Operation {
    /** Puts one value. */
    PUT,
    /** Reads one key with a linearizable range. */
    RANGE,
    /** Reads one key from the member's own state. */
    SERIALIZABLE,
    /** Puts one value if its key exists, in a transaction. */
    TXN,
    /** Puts one value, and measures its way to each watcher. */
    WATCH,
    /** Chooses randomly between puts and linearizable ranges, in a given proportion. */
    MIXED;

    /** Whether the keys should exist before the run. */
    boolean reads() {
        return this != PUT && this != WATCH;
    }

    /** The name on the command line. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }
}
