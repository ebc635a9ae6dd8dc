// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.testkit;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/** Finds ports of the loopback address for members, which keep them over restarts. */
final class Ports {
    /**
     * The range is below the ports that operating systems assign to connections. So no connection
     * takes the port of a stopped member.
     */
    private static final int FIRST = 10_000;
    private static final int END = 32_000;
    private static final int ATTEMPTS_MAX = 1_000;
    /**
     * All clusters of a JVM take their ports from this sequence, so none gets the port of a member that starts or is stopped in a parallel
     * test. Each JVM has another order.
     */
    private static final List<Integer> ORDER = shuffled();
    private static final AtomicInteger NEXT = new AtomicInteger();

    private Ports() {}

    private static List<Integer> shuffled() {
        List<Integer> ports = new ArrayList<>(IntStream.range(FIRST, END).boxed().toList());
        Collections.shuffle(ports);
        return List.copyOf(ports);
    }

    /**
     * Returns {@code count} different ports on which nobody currently listens.
     *
     * @throws IOException if there are not enough
     */
    static List<Integer> free(int count) throws IOException {
        Set<Integer> ports = new LinkedHashSet<>();
        while (ports.size() < count) {
            ports.add(free());
        }
        return List.copyOf(ports);
    }

    private static int free() throws IOException {
        IOException busy = new IOException(
                "cannot start a test member: no free port from " + FIRST + " to " + (END - 1));
        for (int left = ATTEMPTS_MAX; left > 0; left--) {
            int port = ORDER.get(Math.floorMod(NEXT.getAndIncrement(), ORDER.size()));
            try (ServerSocket socket = new ServerSocket()) {
                socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
                return port;
            } catch (IOException taken) {
                busy.addSuppressed(taken);
            }
        }
        throw busy;
    }
}
