// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** The durable log and snapshot files, on top of a small disk interface, which may be in memory. */
module io.jangada.wal {
    // Annotations for compilers and readers; they have no effect at run time.
    requires static org.jspecify;
    requires transitive io.jangada.raft;

    exports io.jangada.wal;
    exports io.jangada.wal.disk;

    // Not API. The server may be on the class path, which a qualified export cannot name.
    exports io.jangada.wal.internal;
}
