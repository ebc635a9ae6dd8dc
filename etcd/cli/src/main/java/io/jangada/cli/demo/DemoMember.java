// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.demo;

import java.nio.file.Path;
import java.util.List;

/** The ports and flags of a member of a cluster on this machine. */
public final class DemoMember {
    /**
     * The ports of a member on loopback.
     *
     * @param name of the member
     * @param clientPort for clients
     * @param peerPort for the other members
     */
    public record Address(String name, int clientPort, int peerPort) {
        public String clientEndpoint() {
            return "127.0.0.1:" + clientPort;
        }

        public String peerUrl() {
            return "http://127.0.0.1:" + peerPort;
        }
    }

    private DemoMember() {}

    /** The flags of the member's server. */
    public static List<String> flags(Path folder, Address address, List<Address> all) {
        return flags(folder, address, address.peerPort(), all);
    }

    /** The same for a member behind a relay, which passes the peers' connections on to {@code listenPeerPort}. */
    static List<String> flags(Path folder, Address address, int listenPeerPort, List<Address> all) {
        String clientUrl = "http://" + address.clientEndpoint();
        return List.of("--name", address.name(),
                "--data-dir", folder.resolve(address.name()).toString(),
                "--listen-client-urls", clientUrl, "--advertise-client-urls", clientUrl,
                "--listen-peer-urls", "http://127.0.0.1:" + listenPeerPort,
                "--initial-advertise-peer-urls", address.peerUrl(),
                "--initial-cluster", initialCluster(all), "--initial-cluster-token",
                "jangada-demo");
    }

    /** The members in the form of {@code --initial-cluster}. */
    static String initialCluster(List<Address> all) {
        return String.join(",",
                all.stream().map(each -> each.name() + "=" + each.peerUrl()).toList());
    }
}
