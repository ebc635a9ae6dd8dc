// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal.disk;

import java.io.IOException;

/**
 * Thrown after a simulated crash of the machine with this {@link MemoryDisk}, until it is
 * restarted.
 */
public final class DiskCrashedException extends IOException {
    private static final long serialVersionUID = 1;

    DiskCrashedException() {
        super("the simulated machine has crashed");
    }
}
