// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.overload;

import java.util.Locale;

/** Something that a member could leak. */
enum Resource {
    LIVE_HEAP_KIB(1 << 10),
    /** Netty's pool grows by whole chunks. */
    DIRECT_KIB(4 << 10), RESIDENT_KIB(4 << 10), THREADS(2),
    /** RocksDB keeps a varying number of files open. */
    DESCRIPTORS(8),
    /** The log grows by whole segments. */
    DISK_KIB(64 << 10);

    private static final int NOISE_PERCENT = 5;

    private final long step;

    Resource(long step) {
        this.step = step;
    }

    /** The rise above {@code amount} that does not count as growth. */
    long tolerance(long amount) {
        return Math.max(step, amount * NOISE_PERCENT / 100);
    }

    String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
