// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** The library for embedding: hosts, groups, and the state machines they replicate. */
module io.jangada.raftnode {
    // Annotations for compilers and readers; nothing looks at them at run time.
    requires static org.jspecify;
    requires transitive io.jangada.network;
    requires transitive io.jangada.raft;
    requires transitive io.jangada.wal;
    requires io.netty.common;
    requires io.netty.transport;
    requires jdk.jfr;
    requires org.jctools.core;

    exports io.jangada.raftnode;

    // Not API. The server and the client may be on the class path, which a qualified export cannot name.
    exports io.jangada.raftnode.internal;
    exports io.jangada.raftnode.status.internal;
    exports io.jangada.raftnode.trace.internal;
    exports io.jangada.raftnode.wire.internal;
}
