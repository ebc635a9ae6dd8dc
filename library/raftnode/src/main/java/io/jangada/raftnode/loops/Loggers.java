// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.loops;

import java.lang.System.Logger;

/** Gives classes that have moved the loggers of their released names. Users' log settings and filters may have those names. */
public final class Loggers {
    private Loggers() {}

    /** The logger {@code name}, relative to {@code io.jangada.raftnode}. */
    public static Logger named(String name) {
        return System.getLogger("io.jangada.raftnode." + name);
    }
}
