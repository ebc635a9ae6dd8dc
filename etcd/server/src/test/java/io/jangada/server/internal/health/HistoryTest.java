// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.RoleName;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.RaftStatus;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class HistoryTest {
    private final History history = new History(0, Duration.ofSeconds(1));
    private long nanos;

    private void run(Duration span, long leader, long applied, Duration forcing) {
        for (long end = nanos + span.toNanos(); nanos < end;) {
            nanos += History.TICK.toNanos();
            history.tick(nanos,
                    new RaftStatus(1, leader, 1, RoleName.FOLLOWER, 10, applied, new EntryId(1, 10),
                            1,
                            new ConfState(List.of(1L), List.of(), List.of(), List.of(), false), 0,
                            0, true, false),
                    forcing);
        }
    }

    private void runWell(Duration span) {
        run(span, 2, 10, Duration.ZERO);
    }

    @Test
    void lateTickIsAPauseForAMinute() {
        nanos += Duration.ofMillis(499).toNanos();
        runWell(History.TICK);
        assertThat(history.pause(nanos)).isZero();
        nanos += Duration.ofMillis(401).toNanos(); // The next tick is due at 600 ms, and comes at 1,100 ms.
        runWell(Duration.ofMinutes(1));
        assertThat(history.pause(nanos)).hasMillis(500);
        runWell(History.TICK);
        assertThat(history.pause(nanos)).isZero();
    }

    @Test
    void slowForceCountsUntilAMinuteAfterItsEnd() {
        run(History.TICK, 2, 10, Duration.ofMillis(499));
        assertThat(history.slowForce(nanos)).isZero();
        run(Duration.ofMinutes(2), 2, 10, Duration.ofMillis(700));
        runWell(Duration.ofSeconds(59));
        assertThat(history.slowForce(nanos)).hasMillis(700);
        runWell(Duration.ofSeconds(1));
        assertThat(history.slowForce(nanos)).isZero();
    }

    @Test
    void leaderEndsTheTimeWithoutOne() {
        run(Duration.ofSeconds(4), 0, 10, Duration.ZERO);
        assertThat(history.leaderless()).hasSeconds(4);
        runWell(History.TICK);
        assertThat(history.leaderless()).isZero();
    }

    @Test
    void stateMachineStallsOnlyWhileEntriesWaitAndNoneIsApplied() {
        run(Duration.ofMillis(6_100), 2, 8, Duration.ZERO);
        assertThat(history.stalled()).hasSeconds(6);
        run(History.TICK, 2, 9, Duration.ZERO);
        assertThat(history.stalled()).isZero();
        runWell(Duration.ofSeconds(10));
        assertThat(history.stalled()).isZero();
    }

    @Test
    void electionsAreForgotten() {
        history.elected(0);
        history.elected(1);
        assertThat(history.elections(QuorumFindings.ELECTIONS_TIME.toNanos() - 1)).isEqualTo(2);
        assertThat(history.elections(QuorumFindings.ELECTIONS_TIME.toNanos())).isOne();
    }
}
