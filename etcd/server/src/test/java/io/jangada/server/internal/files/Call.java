// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.files;

import java.nio.file.Path;

/**
 * One call to the file system.
 *
 * @param path in the default file system; for a rename or a copy, the source
 */
record Call(Kind kind, Path path) {
    /** What a call does. */
    enum Kind {
        STAT, LIST, OPEN, READ, CREATE, WRITE, COPY, FORCE, RENAME, DELETE;

        /** Whether the call writes to the disk, and so can find it full. */
        boolean writes() {
            return compareTo(CREATE) >= 0;
        }
    }
}
