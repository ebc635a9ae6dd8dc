// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AdminAccessTest {
    @ParameterizedTest
    @CsvSource({"127.0.0.1,true", "127.3.2.1,true", "::1,true", "192.0.2.1,false",
        "2001:db8::1,false", "0.0.0.0,false"})
    void loopbackAllowsNoOtherAddress(String address, boolean isAllowed) {
        Caller caller = new Caller(new InetSocketAddress(address, 1), List.of());

        assertThat(AdminAccess.loopback().allows(caller)).isEqualTo(isAllowed);
        assertThat(AdminAccess.certificates(Set.of("operator")).allows(caller)).isFalse();
    }

    @Test
    void noNamesDoNotMeanLoopback() {
        assertThatIllegalArgumentException().isThrownBy(() -> AdminAccess.certificates(Set.of()));
    }
}
