// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.DropReason;
import io.jangada.raft.RoleName;
import io.jangada.raft.SoftState;
import io.jangada.raftnode.TransferResult;
import io.jangada.raftnode.state.GroupEffect;
import io.jangada.raftnode.state.GroupEvent;
import io.jangada.raftnode.state.Sleep;
import io.jangada.raftnode.state.TestGroup;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class OpenTransfersTest {
    private final TestGroup member = new TestGroup();
    private final Leadership leadership = new Leadership(member.group, _ -> true,
            member.effects::add, new Sleep(member.group, member.effects::add, member.heartbeats));
    private final CompletableFuture<TransferResult> result = new CompletableFuture<>();

    @BeforeEach
    void transferToMember3() {
        leadership.transfer(new GroupEvent.TransferLeadership(3, result));
    }

    @Test
    void transferEndsWhenItsTargetLeads() {
        assertThat(member.effects).containsExactly(new GroupEffect.TransferLeader(3, result));
        follow(2);
        assertThat(result).isNotDone();

        follow(3);
        assertThat(result).isCompletedWithValue(new TransferResult.Transferred(3));
        assertThat(leadership.isIdle()).isTrue();
    }

    @Test
    void transferTimesOutAfterTwoElectionTimeouts() {
        follow(2);
        for (int i = 0; i < 2 * member.group.config().electionTimeoutTicks(); i++) {
            assertThat(leadership.isIdle()).isFalse();
            member.group.tick(false);
            leadership.tick(member.group.now());
        }

        assertThat(result).isCompletedWithValue(new TransferResult.TimedOut(2));
    }

    @Test
    void stopRefusesTheTransfer() {
        leadership.stop();

        assertThat(result).isCompletedWithValue(new TransferResult.Refused(DropReason.STOPPED, 0));
    }

    private void follow(long leader) {
        member.group.roleChanged(new SoftState(leader, RoleName.FOLLOWER));
        leadership.leaderChanged(leader);
    }
}
