// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.proof.torture;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class TortureTest {
    @Test
    void unexpectedEndOfAClientFailsTheRun() throws Exception {
        List<String> broken = Collections.synchronizedList(new ArrayList<>());
        Torture.start(() -> {}, broken).join();
        assertThat(broken).isEmpty();
        Torture.start(() -> {
            throw new IllegalArgumentException("no answer to that");
        }, broken).join();
        assertThat(broken).containsExactly(
                "a client failed with java.lang.IllegalArgumentException: no answer to that");
    }
}
