// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal.disk;

import java.io.IOException;

/**
 * Throws an {@link IOException} from a method that was released without a throws clause, where
 * adding one would break its callers' sources. {@link Disk} declares the exception, so callers of
 * the interface handle it.
 */
final class Undeclared {
    private Undeclared() {}

    /** Never returns; the result lets a caller write {@code throw}. */
    @SuppressWarnings("unchecked")
    static <E extends Exception> RuntimeException thrown(IOException failure) throws E {
        throw (E) failure;
    }
}
