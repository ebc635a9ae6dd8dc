// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class PortsTest {
    @Test
    void noTwoMembersGetTheSamePort() throws IOException {
        assertThat(Ports.free(2_000)).hasSize(2_000).doesNotHaveDuplicates();
    }

    @Test
    void anotherClusterGetsNoPortOfAStoppedMember() throws IOException {
        assertThat(Ports.free(500)).doesNotContainAnyElementsOf(Ports.free(500));
    }
}
