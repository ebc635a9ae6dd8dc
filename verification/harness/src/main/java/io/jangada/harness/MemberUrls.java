// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.harness;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The name and the URLs of a member that a test starts. Jangada and etcd take the same flags for them.
 *
 * @param peerUrl the URL to which the other members connect
 * @param listenPeerUrl differs from {@code peerUrl} if the member is behind a proxy
 */
public record MemberUrls(String name, String clientUrl, String peerUrl, String listenPeerUrl) {
    /** A member that its peers reach directly. */
    public MemberUrls(String name, String clientUrl, String peerUrl) {
        this(name, clientUrl, peerUrl, peerUrl);
    }

    /** A member at free ports of loopback, without TLS. */
    public static MemberUrls free(String name) throws IOException {
        List<Integer> ports = FreePorts.reserve(2);
        return new MemberUrls(name, "http://127.0.0.1:" + ports.getFirst(),
                "http://127.0.0.1:" + ports.getLast());
    }

    /** The host and the port for clients. */
    public String endpoint() {
        return URI.create(clientUrl).getAuthority();
    }

    /** The flags of this member. Without {@code initialCluster}, the member is alone or uses discovery. The caller may add to the list. */
    public List<String> flags(Path dataDir, List<MemberUrls> initialCluster) {
        List<String> flags = new ArrayList<>(restoreFlags(dataDir, initialCluster));
        flags.addAll(List.of("--listen-client-urls=" + clientUrl,
                "--advertise-client-urls=" + clientUrl, "--listen-peer-urls=" + listenPeerUrl));
        return flags;
    }

    /** The part of the flags that {@code snapshot restore} takes too. */
    public List<String> restoreFlags(Path dataDir, List<MemberUrls> initialCluster) {
        List<String> flags = new ArrayList<>(List.of("--name=" + name, "--data-dir=" + dataDir,
                "--initial-advertise-peer-urls=" + peerUrl));
        if (!initialCluster.isEmpty()) {
            flags.add("--initial-cluster=" + initialCluster.stream()
                    .map(one -> one.name + "=" + one.peerUrl).collect(Collectors.joining(",")));
        }
        return flags;
    }
}
