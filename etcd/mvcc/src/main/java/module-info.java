// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** The MVCC store: etcd's revisions on top of a backend, which may be in memory. */
module io.jangada.mvcc {
    // Annotations for compilers and readers; they have no effect at run time.
    requires static org.jspecify;
    // Keys and values are ByteStrings of this library. It has no module descriptor, so the name
    // comes from its manifest.
    requires transitive com.google.protobuf;

    exports io.jangada.mvcc;
    exports io.jangada.mvcc.backend;

    // Not API. The server may be on the class path, which a qualified export cannot name.
    exports io.jangada.mvcc.internal;
}
