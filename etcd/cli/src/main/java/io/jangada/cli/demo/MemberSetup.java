// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.demo;

import java.nio.file.Path;
import java.util.List;

/**
 * How a member of the demo runs. All ports are on loopback. Immutable.
 *
 * @param name the member's name
 * @param clientPort where the member serves clients
 * @param peerPort where the other members connect; the demo's process listens there
 * @param listenPeerPort where the member listens for what the demo's process passes on
 * @param command starts the member
 * @param log receives the member's output
 */
public record MemberSetup(String name, int clientPort, int peerPort, int listenPeerPort,
        List<String> command, Path log) {

    /** Copies the command. */
    public MemberSetup {
        command = List.copyOf(command);
    }

    String clientEndpoint() {
        return "127.0.0.1:" + clientPort;
    }
}
