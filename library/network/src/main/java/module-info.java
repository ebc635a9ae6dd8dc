// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/**
 * The connections between members: an interface, an implementation in memory, and one over TCP with
 * or without TLS.
 */
module io.jangada.network {
    // Annotations for compilers and readers; they have no effect at run time.
    requires static org.jspecify;
    requires transitive io.jangada.raft;
    // The signatures of tcp and tls have Netty's event loops and TLS contexts.
    requires transitive io.netty.handler;
    requires transitive io.netty.transport;
    requires io.netty.buffer;
    requires io.netty.codec;
    requires io.netty.common;
    requires io.netty.transport.unix.common;
    requires java.naming;
    // Has the times of TCP keep-alive for NIO.
    requires jdk.net;
    requires org.jctools.core;
    // Optional: NIO stands in for epoll, and only an authority's name constraints need BouncyCastle.
    requires static io.netty.transport.classes.epoll;
    requires static org.bouncycastle.pkix;
    requires static org.bouncycastle.provider;

    exports io.jangada.network;
    exports io.jangada.network.tcp;
    exports io.jangada.network.tls;

    // Not API. The server may be on the class path, which a qualified export cannot name.
    exports io.jangada.network.files.internal;
    exports io.jangada.network.internal;
    exports io.jangada.network.pem.internal;
    exports io.jangada.network.tcp.internal;
}
