// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.RoleName;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.RaftStatus;
import org.junit.jupiter.api.Test;

class GroupHealthTest {
    @Test
    void followerIsOutOfServiceUntilItMayVote() {
        assertThat(GroupHealth.of(follower(false)).code()).isEqualTo("OUT_OF_SERVICE");
        assertThat(GroupHealth.of(follower(true)).code()).isEqualTo("UP");
    }

    private static RaftStatus follower(boolean votes) {
        return new RaftStatus(1, 2, 1, RoleName.FOLLOWER, 0, 0, EntryId.ZERO, 1, ConfState.EMPTY, 0,
                0, votes, false);
    }
}
