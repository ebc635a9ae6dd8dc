// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.config;

import java.io.IOException;
import java.net.Inet4Address;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** This machine's address for others: the address of the interface with the default route (etcd: netutil.GetDefaultHost). */
final class DefaultHost {
    private static final Path ROUTES = Path.of("/proc/net/route");
    private static final String ANY = "00000000";
    private static final int DESTINATION = 1;
    private static final int MASK = 7;

    private DefaultHost() {}

    /** The IPv4 address; empty if there is no default route, or the system does not reveal it. */
    static Optional<String> address() {
        try {
            Optional<String> name = defaultInterface(Files.readAllLines(ROUTES));
            NetworkInterface found = name.isEmpty()
                    ? null
                    : NetworkInterface.getByName(name.get());
            return found == null
                    ? Optional.empty()
                    : found.inetAddresses().filter(Inet4Address.class::isInstance).findFirst()
                            .map(address -> address.getHostAddress());
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /**
     * The name of the interface with the default route.
     *
     * @param routes Linux' table: a heading, then one line for each route
     */
    static Optional<String> defaultInterface(List<String> routes) {
        return routes.stream().skip(1).map(line -> line.strip().split("\\s+"))
                .filter(columns -> columns.length > MASK && columns[DESTINATION].equals(ANY)
                        && columns[MASK].equals(ANY))
                .map(columns -> columns[0]).findFirst();
    }
}
