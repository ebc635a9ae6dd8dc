// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** A client for groups in other processes, and the service by which a host serves it. */
module io.jangada.client {
    // Annotations for compilers and readers; they have no effect at run time.
    requires static org.jspecify;
    requires transitive io.jangada.raftnode;
    requires io.netty.buffer;
    requires io.netty.codec;
    requires io.netty.common;
    requires io.netty.handler;
    requires io.netty.transport;

    exports io.jangada.client;
    exports io.jangada.client.service;
}
