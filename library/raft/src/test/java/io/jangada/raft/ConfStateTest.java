// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.model.ConfState;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests how logs and results print a configuration. */
class ConfStateTest {

    @Test
    void toStringPrintsIdsInHexLikeMemberList() {
        assertThat(ConfState.ofVoters(List.of(-7572572623077655921L, 10L)))
                .hasToString("voters=96e8d1520d9bba8f,a");
    }

    @Test
    void toStringIncludesAJointConfiguration() {
        assertThat(new ConfState(List.of(1L), List.of(2L), List.of(3L, 4L), List.of(5L), true))
                .hasToString("voters=1 learners=2 voters-outgoing=3,4 learners-next=5");
    }
}
