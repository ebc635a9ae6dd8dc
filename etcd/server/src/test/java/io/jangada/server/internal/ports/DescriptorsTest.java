// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.ports;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class DescriptorsTest {

    @Test
    void clientsCannotUseAllFileDescriptors() {
        Descriptors few = new Descriptors(1_024);
        assertThat(few.forClients()).isBetween(500, 700);
        assertThat(few.forClients() + few.forTables() + few.forMetrics()).isLessThan(1_024 - 200);
        Descriptors many = new Descriptors(Long.MAX_VALUE);
        assertThat(many.forClients()).isEqualTo(Integer.MAX_VALUE);
        assertThat(many.forTables()).isEqualTo(4_096);
        assertThat(new Descriptors(40_000).forClients()).isGreaterThan(32_768);
    }

    @Test
    void limitOfTheProcessIsKnown() {
        assertThat(Descriptors.ofProcess().max()).isGreaterThan(100);
    }
}
