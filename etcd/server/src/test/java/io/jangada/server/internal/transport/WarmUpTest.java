// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/** A member ignores a failed warm-up, so only this test shows that the put arrives. */
class WarmUpTest {
    @Test
    void eachPutReachesANewStore() throws IOException {
        for (int i = 0; i < 2; i++) {
            assertThat(WarmUp.put()).isEqualTo("{\"header\":{\"revision\":\"2\"}}");
        }
    }
}
