// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.demo;

import java.io.IOException;
import java.io.Reader;
import java.io.Writer;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;

/**
 * The ports of the demo: etcd's default ports if they are free, otherwise any. They are stored next to the data, since a member's address
 * is a part of the membership.
 */
public final class DemoPorts {
    public static final String FILE = "demo.properties";
    private static final int[] PREFERRED_CLIENT_PORTS = {2379, 22379, 32379};

    private DemoPorts() {}

    /** The ports of an earlier run with the same folder, or new ones, which are stored. */
    public static List<DemoMember.Address> choose(Path folder) throws IOException {
        Path file = folder.resolve(FILE);
        if (Files.exists(file)) {
            return read(file);
        }
        List<DemoMember.Address> addresses = free();
        write(file, addresses);
        return addresses;
    }

    /** Free ports that are not etcd's defaults: for members that no other client should find by accident. */
    public static List<DemoMember.Address> any() throws IOException {
        var addresses = new ArrayList<DemoMember.Address>();
        try (var ports = new FreePorts()) {
            for (int i = 1; i <= PREFERRED_CLIENT_PORTS.length; i++) {
                addresses.add(new DemoMember.Address("m" + i, ports.any(), ports.any()));
            }
        }
        return addresses;
    }

    /** A free port for each member, which is none of the members' own ports. */
    static List<Integer> oneMoreForEach(List<DemoMember.Address> members) throws IOException {
        var found = new ArrayList<Integer>();
        try (var ports = new FreePorts()) {
            while (found.size() < members.size()) {
                int port = ports.any();
                if (members.stream()
                        .noneMatch(one -> one.clientPort() == port || one.peerPort() == port)) {
                    found.add(port);
                }
            }
        }
        return found;
    }

    private static List<DemoMember.Address> free() throws IOException {
        var addresses = new ArrayList<DemoMember.Address>();
        try (var ports = new FreePorts()) {
            for (int i = 0; i < PREFERRED_CLIENT_PORTS.length; i++) {
                int client = PREFERRED_CLIENT_PORTS[i];
                addresses.add(new DemoMember.Address("m" + (i + 1), ports.preferably(client),
                        ports.preferably(client + 1)));
            }
        }
        return addresses;
    }

    /** Keeps the ports that it finds open until it is closed, so that it finds each only once. */
    private static final class FreePorts implements AutoCloseable {
        private final List<ServerSocket> held = new ArrayList<>();

        int any() throws IOException {
            return hold(0);
        }

        int preferably(int port) throws IOException {
            try {
                return hold(port);
            } catch (BindException _) {
                return any();
            }
        }

        private int hold(int port) throws IOException {
            var socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
            held.add(socket);
            return socket.getLocalPort();
        }

        @Override
        public void close() throws IOException {
            for (ServerSocket socket : held) {
                socket.close();
            }
        }
    }

    private static List<DemoMember.Address> read(Path file) throws IOException {
        var properties = new Properties();
        try (Reader reader = Files.newBufferedReader(file, StandardCharsets.UTF_8)) {
            properties.load(reader);
        }
        var addresses = new ArrayList<DemoMember.Address>();
        for (int i = 1; i <= PREFERRED_CLIENT_PORTS.length; i++) {
            String name = "m" + i;
            addresses
                    .add(new DemoMember.Address(name, port(file, properties, name + ".client-port"),
                            port(file, properties, name + ".peer-port")));
        }
        return addresses;
    }

    private static int port(Path file, Properties properties, String key) {
        String text = properties.getProperty(key, "");
        try {
            return Integer.parseInt(text);
        } catch (NumberFormatException e) {
            throw new IllegalStateException(
                    file + ": " + key + " is '" + text + "', must be a port number",
                    e);
        }
    }

    public static void write(Path file, List<DemoMember.Address> addresses) throws IOException {
        var properties = new Properties();
        for (DemoMember.Address address : addresses) {
            properties.setProperty(address.name() + ".client-port",
                    Integer.toString(address.clientPort()));
            properties.setProperty(address.name() + ".peer-port",
                    Integer.toString(address.peerPort()));
        }
        try (Writer writer = Files.newBufferedWriter(file, StandardCharsets.UTF_8)) {
            properties.store(writer, "Ports of the members of jangada demo");
        }
    }
}
