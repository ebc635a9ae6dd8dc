// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;

class FreePortsTest {
    @Test
    void twoTakersShareNoPortWithEachOtherOrWithTheSystem() throws IOException {
        var first = new FreePorts();
        var second = new FreePorts();
        var ports = new ArrayList<Integer>();

        for (int i = 0; i < 10; i++) {
            ports.addAll(first.take(7));
            ports.addAll(second.take(7));
        }

        assertThat(ports).hasSize(140).doesNotHaveDuplicates().allMatch(port -> port < 32_768);
    }

    @Test
    void skipsAPortOnWhichAServerListens() throws IOException {
        var ports = new FreePorts();
        int next = ports.take(1).get(0) + 1;

        try (var server = new ServerSocket(next, 1, InetAddress.getLoopbackAddress())) {
            assertThat(ports.take(3)).doesNotContain(server.getLocalPort());
        }
    }
}
