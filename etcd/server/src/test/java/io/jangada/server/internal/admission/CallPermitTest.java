// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.inprocess.AnonymousInProcessSocketAddress;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.Test;

class CallPermitTest {
    @Test
    void addressIgnoresThePortAndTheHostPartOfIpv6() throws Exception {
        assertThat(text("192.0.2.1", 1)).isEqualTo(text("192.0.2.1", 2))
                .isNotEqualTo(text("192.0.2.2", 1));
        assertThat(text("2001:db8::1", 1)).isEqualTo(text("2001:db8::2:1", 1))
                .isNotEqualTo(text("2001:db8:0:1::1", 1));
        assertThat(CallPermit.address(new AnonymousInProcessSocketAddress())).isEmpty();
    }

    private static String text(String address, int port) throws Exception {
        return CallPermit.address(new InetSocketAddress(InetAddress.getByName(address), port));
    }
}
