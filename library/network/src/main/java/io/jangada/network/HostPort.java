// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network;

import java.nio.file.Path;
import java.util.Optional;

/**
 * An address where a member listens. Immutable.
 *
 * @param host a name, or an IPv4 or IPv6 address without brackets, perhaps with a zone; or
 *     {@code unix:} and a file, see {@link #ofSocket}
 * @param port in [0, 65535]; 0 is for a Unix domain socket, or means any free port when
 *     listening
 */
public record HostPort(String host, int port) {
    private static final String SOCKET = "unix:";

    public HostPort {
        if (host.isEmpty()) {
            throw new IllegalArgumentException("host is empty");
        }
        if (port < 0 || port > 65_535) {
            throw new IllegalArgumentException("port " + port + " must be between 0 and 65535");
        }
    }

    /** The address of a Unix domain socket, for members on the same machine. */
    public static HostPort ofSocket(Path file) {
        return new HostPort(SOCKET + file, 0);
    }

    /** The file of a Unix domain socket; empty for other addresses. */
    public Optional<Path> socket() {
        return host.startsWith(SOCKET)
                ? Optional.of(Path.of(host.substring(SOCKET.length())))
                : Optional.empty();
    }

    /**
     * The address as in a URL: {@code host:port}, with brackets around an IPv6 address; or
     * {@code unix:} and the file.
     */
    @Override
    public String toString() {
        if (host.startsWith(SOCKET)) {
            return host;
        }
        return host.indexOf(':') < 0 ? host + ":" + port : "[" + host + "]:" + port;
    }
}
