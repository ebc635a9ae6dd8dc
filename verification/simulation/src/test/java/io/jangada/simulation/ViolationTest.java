// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.simulation.internal.kit.BrokenPromise;
import org.junit.jupiter.api.Test;

class ViolationTest {
    @Test
    void namesThePromiseAndPointsToItsCheck() {
        BrokenPromise broken = new BrokenPromise("liveness", "no leader");

        Violation violation = Violation.of(broken);

        assertThat(violation).hasMessage("liveness: no leader");
        assertThat(violation.promise()).isEqualTo("liveness");
        assertThat(violation.getStackTrace()).isEqualTo(broken.getStackTrace());
    }
}
