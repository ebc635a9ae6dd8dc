// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** The durable log and snapshot files, on top of a small disk interface, which may be in memory. */
@SuppressWarnings("module") // The server is compiled after this module.
module io.jangada.wal {
    // Annotations for compilers and readers; they have no effect at run time.
    requires static org.jspecify;
    requires transitive io.jangada.raft;

    exports io.jangada.wal;
    exports io.jangada.wal.disk;

    // Not API. ClassPathExports serves a server on the class path.
    exports io.jangada.wal.internal to jangada.server;
}
