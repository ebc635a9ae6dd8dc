// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.trace;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raftnode.TraceStep;
import io.jangada.raftnode.TraceStep.Kind;
import java.util.List;
import org.junit.jupiter.api.Test;

class LeaderStepsTest {
    private static final long SELF = 1;
    private static final long LEADER = 2;
    /** What the leader's clock is ahead. */
    private static final long AHEAD = 1_000_000;

    private static TraceStep step(Kind kind, long member, long nanos) {
        return new TraceStep(kind, member, 7, "t", nanos);
    }

    /** The way there takes 90, the way back 10: the acknowledgement, which comes at once, tells. */
    @Test
    void nothingArrivesBeforeItHasLeft() {
        List<TraceStep> own = List.of(step(Kind.FORWARDED, LEADER, 0),
                step(Kind.APPENDED, SELF, 100), step(Kind.FORCED, SELF, 200),
                step(Kind.COMMITTED, SELF, 230));
        List<TraceStep> leader = List.of(step(Kind.APPENDED, LEADER, AHEAD + 90),
                step(Kind.SENT, SELF, AHEAD + 90), step(Kind.ACKNOWLEDGED, SELF, AHEAD + 210),
                step(Kind.COMMITTED, LEADER, AHEAD + 210));
        assertThat(LeaderSteps.byOwnClock(own, leader, SELF, 3)).extracting(TraceStep::nanos)
                .containsExactly(90L, 90L, 210L, 210L);
    }

    @Test
    void aFollowersStepsLieBetweenTheLeadersMessageAndItsAnswer() {
        List<TraceStep> follower = List.of(step(Kind.APPENDED, SELF, AHEAD),
                step(Kind.FORCED, SELF, AHEAD + 100));
        TraceStep sent = step(Kind.SENT, SELF, 10);

        assertThat(LeaderSteps.byLeadersClock(follower,
                List.of(sent, step(Kind.ACKNOWLEDGED, SELF, 130)), SELF))
                .extracting(TraceStep::nanos).containsExactly(20L, 120L);
        assertThat(LeaderSteps.byLeadersClock(follower, List.of(sent), SELF))
                .as("before the answer").extracting(TraceStep::nanos).containsExactly(10L, 110L);
    }

    @Test
    void withoutAMessageBothWaysTheClocksCannotBeCompared() {
        assertThat(LeaderSteps.byOwnClock(List.of(step(Kind.FORWARDED, LEADER, 0)),
                List.of(step(Kind.APPENDED, LEADER, AHEAD)), SELF, 3)).isEmpty();
    }
}
