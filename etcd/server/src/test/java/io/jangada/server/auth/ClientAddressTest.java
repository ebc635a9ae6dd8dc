// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.inprocess.AnonymousInProcessSocketAddress;
import io.jangada.api.etcd.WatchGrpc;
import io.jangada.api.etcd.WatchRequest;
import io.jangada.api.etcd.WatchResponse;
import io.jangada.server.admission.internal.CallPermit;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

@SuppressWarnings("deprecation") // The header for the address is released: it has to keep working.
class ClientAddressTest {

    @Test
    void addressIgnoresThePortAndTheHostPartOfIpv6() throws Exception {
        assertThat(text("192.0.2.1", 1)).isEqualTo(text("192.0.2.1", 2))
                .isNotEqualTo(text("192.0.2.2", 1));
        assertThat(text("2001:db8::1", 1)).isEqualTo(text("2001:db8::2:1", 1))
                .isNotEqualTo(text("2001:db8:0:1::1", 1));
        assertThat(CallPermit.address(new AnonymousInProcessSocketAddress())).isEmpty();
    }

    @Test
    void addressInClientMetadataIsIgnored() {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("jangada-client-address", Metadata.ASCII_STRING_MARSHALLER),
                "192.0.2.9");
        List<String> seen = new ArrayList<>();
        ServerCallHandler<WatchRequest, WatchResponse> service = (call, ignored) -> {
            seen.add(ClientAddress.current());
            return new ServerCall.Listener<>() {};
        };
        var call = new FakeCall<>(WatchGrpc.getWatchMethod());
        ClientAddress.tell(headers, new InetSocketAddress("192.0.2.1", 1));
        assertThat(ClientAddress.told().interceptCall(call, headers, service)).isNotNull();
        assertThat(seen).containsExactly("192.0.2.1");
    }

    private static String text(String address, int port) throws Exception {
        return CallPermit.address(new InetSocketAddress(InetAddress.getByName(address), port));
    }
}
