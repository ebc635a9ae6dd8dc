// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.toolclient.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EndpointNamesTest {
    @ParameterizedTest
    @ValueSource(strings = {"etcd_1:2379", "jangada:2379", "localhost:2379", "[::1]:2379"})
    void hostNameMayContainAnyCharacter(String address) {
        for (String endpoint : new String[]{address, "http://" + address}) {
            ManagedChannel channel = new ClientTls().prepare(endpoint).build();
            assertThat(channel.authority()).isEqualTo(address);
            channel.shutdownNow();
        }
    }
}
