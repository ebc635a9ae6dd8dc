// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.toolclient.connection;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import java.util.concurrent.TimeUnit;

/**
 * The settings for connections. Immutable.
 *
 * @param tls for endpoints with TLS
 * @param requestTimeoutMillis for a request
 * @param dialTimeoutMillis for checking whether a member serves
 * @param keepaliveMillis between pings on a connection in use
 * @param keepaliveTimeoutMillis a connection is closed after this time without an answer to a ping
 * @param sizes limits for messages
 * @param proxy chooses the endpoints to reach through a proxy
 */
public record Connecting(ClientTls tls, long requestTimeoutMillis, long dialTimeoutMillis,
        long keepaliveMillis, long keepaliveTimeoutMillis, MessageSizes sizes, HttpsProxy proxy) {

    /** A timeline comes in the trailers of its call. */
    private static final int METADATA_BYTES_MAX = 64 << 10;

    static final long KEEPALIVE_MILLIS = 2_000;
    static final long KEEPALIVE_TIMEOUT_MILLIS = 6_000;

    /** Settings without TLS, with the same timeout for everything. */
    public static Connecting plain(long timeoutMillis) {
        return new Connecting(new ClientTls(), timeoutMillis, timeoutMillis, KEEPALIVE_MILLIS,
                KEEPALIVE_TIMEOUT_MILLIS, MessageSizes.DEFAULT, HttpsProxy.NONE);
    }

    /** Whether connections to {@code endpoint} go through the proxy. */
    boolean isProxied(String endpoint) {
        return ClientTls.hostAndPort(endpoint)
                .filter(member -> proxy.carries(member.getHost(), member.getPort())).isPresent();
    }

    /** A connection that is opened when it is first used. */
    ManagedChannel channel(String endpoint, ClientLoops loops) {
        return loops.build(endpoint, prepare(endpoint).intercept(sizes));
    }

    /** The same, to be finished by the caller. It does not check the size of requests. */
    ManagedChannelBuilder<?> prepare(String endpoint) {
        ManagedChannelBuilder<?> builder = tls.prepare(endpoint);
        if (proxy.isSet()) { // Otherwise, the JVM's properties may name a proxy.
            builder.proxyDetector(proxy);
        }
        return builder.maxInboundMessageSize(sizes.responseBytesMax())
                .maxInboundMetadataSize(METADATA_BYTES_MAX)
                .keepAliveTime(keepaliveMillis, TimeUnit.MILLISECONDS)
                .keepAliveTimeout(keepaliveTimeoutMillis, TimeUnit.MILLISECONDS);
    }
}
