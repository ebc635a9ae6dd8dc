// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** The library for embedding: hosts, groups, and the state machines they replicate. */
@SuppressWarnings("module") // The client and the server are built after this module.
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

    // Not API. ClassPathExports serves a server on the class path.
    exports io.jangada.raftnode.internal to io.jangada.client, jangada.server;
    exports io.jangada.raftnode.trace.internal to jangada.server;
    exports io.jangada.raftnode.wire.internal to io.jangada.client, jangada.server;
}
