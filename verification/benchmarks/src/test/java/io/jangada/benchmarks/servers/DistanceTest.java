// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.servers;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.harness.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@Tag("slow")
@EnabledOnOs(OS.LINUX)
class DistanceTest {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    @Test
    void bytesArriveInOrderAndBeforeTheEnd() throws IOException, InterruptedException {
        byte[] bytes = new byte[1 << 20];
        new SplittableRandom(1).nextBytes(bytes);
        int port = FreePorts.reserve(1).getFirst();
        try (Distance distance = new Distance();
                ServerSocket target = new ServerSocket(0, 1, LOOPBACK)) {
            distance.relay(port, target.getLocalPort());
            distance.setRoundTrip(Duration.ofMillis(20));
            try (Socket client = new Socket(LOOPBACK, port); Socket served = target.accept()) {
                client.getOutputStream().write(bytes);
                distance.setRoundTrip(Duration.ZERO);
                client.shutdownOutput();
                assertThat(served.getInputStream().readAllBytes()).isEqualTo(bytes);
            }
        }
    }

    @Test
    void connectionClosesIfTheTargetDoesNotListen() throws IOException, InterruptedException {
        List<Integer> ports = FreePorts.reserve(2);
        try (Distance distance = new Distance()) {
            distance.relay(ports.getFirst(), ports.getLast());
            try (Socket client = new Socket(LOOPBACK, ports.getFirst())) {
                assertThat(client.getInputStream().read()).isEqualTo(-1);
            }
        }
    }
}
