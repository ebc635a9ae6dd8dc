// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

/** The size of the scale tests: small enough for each build, or, with {@code -Djangada.scale=full}, the guaranteed size. */
enum Scale {
    /** The size for each build. The heap is smaller in proportion. The latencies say little, since the test saves processor time. */
    SMALL(MemberProcess.JAVA_OPTIONS + " -Xms64m -Xmn48m -Xmx128m"),
    /** The size that a member with 512 MiB of heap must support. */
    FULL("-Xmx512m");

    /** The size of this run. */
    static final Scale PRESENT = "full".equals(System.getProperty("jangada.scale")) ? FULL : SMALL;

    private final String javaOptions;

    Scale(String javaOptions) {
        this.javaOptions = javaOptions;
    }

    /** The options for the member's JVM. */
    String javaOptions() {
        return javaOptions;
    }

    int of(int small, int full) {
        return this == FULL ? full : small;
    }
}
