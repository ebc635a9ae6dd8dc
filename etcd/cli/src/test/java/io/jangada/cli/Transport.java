// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import io.grpc.ManagedChannel;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.jangada.network.tls.PeerTls;
import io.jangada.network.tls.PeerTrust;
import java.io.File;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * How clients and members connect to the members of a cluster. Immutable.
 *
 * @param scheme the scheme of the client URLs
 * @param peerScheme the scheme of the peer URLs
 * @param options the options of every member
 * @param channel opens a connection to an endpoint
 */
record Transport(String scheme, String peerScheme, List<String> options,
        Function<String, ManagedChannel> channel) {

    static final Transport PLAIN = new Transport("http", "http", List.of(),
            endpoint -> NettyChannelBuilder.forTarget(endpoint).usePlaintext()
                    .maxInboundMessageSize(Integer.MAX_VALUE).build());

    Transport {
        options = List.copyOf(options);
    }

    /** Mutual TLS for all connections. Members use the certificate {@code member}, and the tests use {@code client}. */
    static Transport mutual(PeerTls member, PeerTls client) throws IOException {
        String authority = authority(member);
        var tls = GrpcSslContexts.forClient().trustManager(new File(authority))
                .keyManager(client.certificateFile().toFile(), client.keyFile().toFile()).build();
        return new Transport("https", "http",
                List.of("--cert-file", member.certificateFile().toString(), "--key-file",
                        member.keyFile().toString(), "--client-cert-auth", "--trusted-ca-file",
                        authority),
                endpoint -> NettyChannelBuilder.forTarget(endpoint).sslContext(tls)
                        .maxInboundMessageSize(Integer.MAX_VALUE).build())
                .withMutualPeers(member);
    }

    /** This transport with mutual TLS between the members, which use the certificate {@code member}. */
    Transport withMutualPeers(PeerTls member) {
        var all = new ArrayList<>(options);
        all.addAll(List.of("--peer-cert-file", member.certificateFile().toString(),
                "--peer-key-file", member.keyFile().toString(), "--peer-client-cert-auth",
                "--peer-trusted-ca-file", authority(member)));
        return new Transport(scheme, "https", all, channel);
    }

    private static String authority(PeerTls member) {
        return ((PeerTrust.Mutual) member.trust()).authorityFile().toString();
    }

    /** {@code url} with the scheme for clients. */
    String url(String url) {
        return withScheme(scheme, url);
    }

    /** {@code url} with the scheme for peers. */
    String peerUrl(String url) {
        return withScheme(peerScheme, url);
    }

    private static String withScheme(String scheme, String url) {
        int end = url.indexOf("://");
        return scheme + "://" + (end < 0 ? url : url.substring(end + 3));
    }
}
