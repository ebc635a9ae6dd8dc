// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.harness;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

/** Ports for servers that a test starts. */
public final class FreePorts {
    private FreePorts() {}

    /**
     * Returns loopback ports that Linux reserves for a minute, so that tests can run in parallel.
     * The system does not assign a port that still has a closed connection in the state TIME_WAIT.
     * A server that asks for the port by its number gets it, since Java and etcd set SO_REUSEADDR
     * (socket(7), tcp(7)).
     */
    public static List<Integer> reserve(int count) throws IOException {
        var ports = new ArrayList<Integer>();
        for (int i = 0; i < count; i++) {
            try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                    var client = new Socket(server.getInetAddress(), server.getLocalPort())) {
                server.accept().close(); // The side that closes first keeps the state.
                ports.add(client.getPort());
            }
        }
        return List.copyOf(ports);
    }
}
