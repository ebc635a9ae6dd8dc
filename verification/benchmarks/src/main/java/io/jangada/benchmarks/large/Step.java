// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.large;

import java.util.Locale;

/** The steps of a run, in the order in which they run. The benchmarks' README describes them. */
enum Step {
    FILL, PUT, GET, PAGE, KEYS, COMPACT, STEADY, RESTART, JOIN, BACKUP;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
