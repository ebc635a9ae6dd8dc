// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raftnode.ProposalResult;
import io.jangada.raftnode.UnknownCause;
import org.junit.jupiter.api.Test;

/** Tests when unapplied entries make a member refuse proposals. */
class BacklogTest {
    private final Backlog backlog = new Backlog(2, 100);

    @Test
    void entriesOfOtherMembersRefuseOnlyAfterATimeout() {
        backlog.add(1);
        assertThat(backlog.isFull(1_000)).isFalse();

        backlog.remove(1, new ProposalResult.Unknown<>(UnknownCause.TIMED_OUT, 1));
        assertThat(backlog.isFull(3)).isTrue();
        assertThat(backlog.isFull(2)).isFalse();
    }

    @Test
    void ownEntriesRefuseAtOnce() {
        for (int i = 0; i < 3; i++) {
            assertThat(backlog.isFull(3)).isFalse();
            backlog.add(1);
        }
        assertThat(backlog.isFull(3)).isTrue();
    }
}
