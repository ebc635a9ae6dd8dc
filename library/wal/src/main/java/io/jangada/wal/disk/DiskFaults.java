// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal.disk;

import java.nio.file.Path;
import java.util.Optional;

/** Decides, before each call of a {@link MemoryDisk}, whether and how it fails. */
@FunctionalInterface
public interface DiskFaults {
    /** No call fails. */
    DiskFaults NONE = (_, _) -> Optional.empty();

    /**
     * Called on the calling thread, which it may delay. If it never returns, the call hangs.
     *
     * @param path the file or directory; for a renamed file, its old path
     * @return empty if the call should succeed
     */
    Optional<DiskFault> at(DiskCall call, Path path);
}
