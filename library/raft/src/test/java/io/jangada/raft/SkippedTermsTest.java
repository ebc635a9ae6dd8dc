// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SkippedTermsTest {
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void onlyTheNextElectionSkipsTerms(boolean preVote) {
        TestNetwork network = TestNetwork.of(3, options -> options.preVote(preVote));
        long first = network.raft(1).term();
        network.raft(1).skipTerms(1000);

        network.campaign(1);

        assertThat(network.raft(1).roleName()).isEqualTo(RoleName.LEADER);
        assertThat(network.raft(3).term()).isEqualTo(first + 1001);

        network.campaign(2);
        network.campaign(1);

        assertThat(network.raft(1).roleName()).isEqualTo(RoleName.LEADER);
        assertThat(network.raft(3).term()).isEqualTo(first + 1003);
    }

    @Test
    void electionOfAnotherMemberCancelsTheSkip() {
        TestNetwork network = TestNetwork.of(3);
        long first = network.raft(1).term();
        network.raft(1).skipTerms(1000);

        network.campaign(2);
        network.campaign(1);

        assertThat(network.raft(1).roleName()).isEqualTo(RoleName.LEADER);
        assertThat(network.raft(1).term()).isEqualTo(first + 2);
    }
}
