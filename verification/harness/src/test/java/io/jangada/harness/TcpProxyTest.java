// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.harness;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.harness.TcpProxy.Filter;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Tests a proxy that drops each zero byte of a client. The module proof tests delays, changed bytes and resets. */
class TcpProxyTest {
    @AutoClose
    private final ServerSocket target;
    @AutoClose
    private final TcpProxy proxy;

    TcpProxyTest() throws IOException {
        target = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
        proxy = new TcpProxy(0, target.getLocalPort(),
                connection -> connection.forward(1, (piece, _) -> piece[0] != 0, Filter.PASS));
    }

    @Test
    void filterDropsPiecesOfItsDirectionOnly() throws IOException {
        try (Socket client = connect(proxy); Socket served = target.accept()) {
            served.getOutputStream().write(0);
            assertThat(client.getInputStream().read()).isZero();
            client.getOutputStream().write(new byte[]{1, 0, 2});
            client.shutdownOutput();
            assertThat(served.getInputStream().readAllBytes()).containsExactly(1, 2);
        }
    }

    @Test
    void disconnectClosesBothEndsAndKeepsThePort() throws IOException {
        for (int i = 0; i < 2; i++) {
            try (Socket client = connect(proxy); Socket served = target.accept()) {
                proxy.disconnect();
                assertThat(client.getInputStream().read()).isNegative();
                assertThat(served.getInputStream().read()).isNegative();
            }
        }
    }

    @Test
    void connectionClosesIfTheTargetDoesNotListen() throws IOException {
        try (TcpProxy orphan = new TcpProxy(0, FreePorts.reserve(1).get(0),
                connection -> connection.forward(1, Filter.PASS, Filter.PASS));
                Socket client = connect(orphan)) {
            assertThat(client.getInputStream().read()).isNegative();
        }
    }

    private static Socket connect(TcpProxy to) throws IOException {
        return new Socket(InetAddress.getLoopbackAddress(), to.port());
    }
}
