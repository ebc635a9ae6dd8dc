// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raftnode.AskResult;
import io.jangada.raftnode.VirtualEventLoops;
import io.jangada.server.VirtualPair;
import io.jangada.server.internal.cluster.ClusterChanges;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.lease.LeaseKeeper;
import io.jangada.server.internal.member.LocalMember;
import io.jangada.server.internal.protocol.ServerQuestion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests a follower whose leader answers late, in virtual time. */
class SlowLeaderTest {
    private static final Duration LONG = Duration.ofSeconds(30);
    private static final ServerQuestion.ForLeader RENEWAL = new ServerQuestion.RenewLease(7);
    private static final LeaderAnswer RENEWED = new LeaderAnswer.Time(OptionalLong.of(10));

    private final VirtualEventLoops loops;
    private final List<CompletableFuture<AskResult>> asked = new ArrayList<>();
    private final List<LeaderAnswer> answers = new ArrayList<>();
    private final LeaderCalls calls;

    SlowLeaderTest() throws Exception {
        VirtualPair pair = new VirtualPair();
        loops = pair.loops();
        LocalMember follower = pair.follower();
        calls = new LeaderCalls(follower,
                new LeaderDesk(follower,
                        new LeaseKeeper(follower.loop(), loops.clock(), Duration.ZERO),
                        new ClusterChanges(follower, _ -> true)),
                (_, _, _) -> {
                    asked.add(new CompletableFuture<>());
                    return asked.getLast();
                });
    }

    private static AskResult answered(LeaderAnswer answer) {
        return new AskResult.Answered(answer.encode());
    }

    @Test
    void lateAnswerIsUsedAfterARetry() {
        calls.ask(RENEWAL, answers::add);
        assertThat(loops.runUntil(() -> asked.size() == 3, LONG)).isTrue();
        asked.get(0).complete(answered(RENEWED));
        asked.getLast().complete(answered(new LeaderAnswer.Time(OptionalLong.empty())));
        loops.runFor(LONG);
        assertThat(answers).containsExactly(RENEWED);
        assertThat(asked).hasSize(3);
    }

    @Test
    void requestThatMayHaveBeenExecutedIsNotRepeated() {
        calls.ask(new ServerQuestion.RemoveMember(3), answers::add);
        loops.runFor(LONG);
        asked.get(0).complete(new AskResult.Unknown());
        loops.runFor(LONG);
        assertThat(answers).containsExactly(new LeaderAnswer.Failed(EtcdError.TIMEOUT));
        assertThat(asked).hasSize(1);
    }

    @Test
    void unreachableLeaderIsAskedAgainUntilTheTimeout() {
        calls.ask(RENEWAL, answers::add);
        loops.runFor(Duration.ofMillis(1));
        while (answers.isEmpty()) {
            asked.getLast().complete(new AskResult.Refused());
            loops.runFor(Duration.ofMillis(60));
        }
        assertThat(answers).containsExactly(new LeaderAnswer.Failed(EtcdError.TIMEOUT));
        assertThat(asked).hasSizeBetween(20, 1_000);
    }
}
