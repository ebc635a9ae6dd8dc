// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.harness;

import java.io.IOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * Loopback ports for servers that a test starts. A port stays free however late its server starts, and while that server is down.
 *
 * <p>The ports lie below those that the system assigns by itself: from 32768 on Linux (ip-sysctl: ip_local_port_range), and from 49152 by
 * RFC 6335. Processes that test in parallel take them in blocks. A UDP socket on a block's first port marks the block as taken.
 * Thread-safe: one lock.
 */
public final class FreePorts {
    private static final int FIRST_PORT = 24_000;
    private static final int BLOCK_PORTS = 32;
    private static final int BLOCK_COUNT = 250;
    /** A long campaign gives its oldest blocks back. */
    private static final int HELD_BLOCKS_MAX = 32;
    private static final FreePorts OF_THIS_PROCESS = new FreePorts();

    private final Deque<DatagramSocket> marks = new ArrayDeque<>();
    /** The next port to try, relative to the first. Processes begin apart, so that a port is seldom used again soon. */
    private int offset = BLOCK_PORTS * (int) (ProcessHandle.current().pid() % BLOCK_COUNT);

    FreePorts() {}

    /** Returns ports that belong to this process until it has reserved about 1,000 more. */
    public static List<Integer> reserve(int count) throws IOException {
        return OF_THIS_PROCESS.take(count);
    }

    synchronized List<Integer> take(int count) throws IOException {
        var ports = new ArrayList<Integer>();
        int portCount = BLOCK_COUNT * BLOCK_PORTS;
        for (int tried = 0; ports.size() < count; tried++) {
            if (tried == portCount) {
                throw new BindException(
                        "fewer than %d ports from %d to %d are free".formatted(count,
                                FIRST_PORT, FIRST_PORT + portCount - 1));
            }
            int port = FIRST_PORT + offset;
            int step = 1;
            if (offset % BLOCK_PORTS == 0) {
                step = maybeTakeBlock(port) ? 1 : BLOCK_PORTS;
            } else if (isFree(port)) {
                ports.add(port);
            }
            offset = (offset + step) % portCount;
        }
        return List.copyOf(ports);
    }

    private boolean maybeTakeBlock(int firstPort) throws IOException {
        try {
            marks.add(new DatagramSocket(firstPort, InetAddress.getLoopbackAddress()));
        } catch (BindException _) {
            return false;
        }
        if (marks.size() > HELD_BLOCKS_MAX) {
            marks.remove().close();
        }
        return true;
    }

    private static boolean isFree(int port) throws IOException {
        try {
            new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
            return true;
        } catch (BindException _) {
            return false;
        }
    }
}
