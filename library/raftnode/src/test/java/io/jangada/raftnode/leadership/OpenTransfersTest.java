// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.DropReason;
import io.jangada.raft.RoleName;
import io.jangada.raft.SoftState;
import io.jangada.raft.model.Message;
import io.jangada.raftnode.TransferResult;
import io.jangada.raftnode.state.Sleep;
import io.jangada.raftnode.state.TestGroup;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class OpenTransfersTest {
    private final TestGroup member = new TestGroup();
    private final Leadership leadership = new Leadership(member.group, member.inbox,
            new Sleep(member.group, member.heartbeats, () -> false));
    private final CompletableFuture<TransferResult> result = transferToMember3();

    private CompletableFuture<TransferResult> transferToMember3() {
        member.group.node().step(new Message.Heartbeat(2, 1, 1, 0, 0));
        CompletableFuture<TransferResult> begun = leadership.transfer(3);
        member.loops.runFor(Duration.ZERO);
        return begun;
    }

    @Test
    void transferEndsWhenItsTargetLeads() {
        assertThat(member.sent).filteredOn(Message.TransferLeader.class::isInstance).hasSize(1);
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
