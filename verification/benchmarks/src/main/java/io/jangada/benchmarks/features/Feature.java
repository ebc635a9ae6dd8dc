// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.features;

import java.io.IOException;

/**
 * A call, task or command that the table measures with a small and a large input. Immutable.
 *
 * @param unit what the size of the input counts
 */
record Feature(String name, String unit, int small, int large, Setup setup) {
    /** The unit of an input that has at most as many keys as the store. */
    static final String KEYS = "keys";
    /** The unit of a feature whose input is the whole store. */
    static final String STORED_KEYS = "stored keys";

    /** Creates the work of one row for one cluster. */
    interface Setup {
        Work create(Site site, int size) throws IOException, InterruptedException;
    }

    /** A feature whose input is the whole store. {@code --keys} sets its large size. */
    static Feature ofStore(String name, Setup setup) {
        return new Feature(name, STORED_KEYS, 1_000, Integer.MAX_VALUE, setup);
    }
}
