// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raftnode.trace.internal.ElectionStep;
import io.jangada.raftnode.trace.internal.ElectionStep.Kind;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ElectionStoryTest {
    private static ElectionStep step(Kind kind, long peer, long term, long nanos) {
        return new ElectionStep(kind, peer, term, nanos);
    }

    private static List<String> told(Map<Long, List<ElectionStep>> recorded) {
        return ElectionStory.last(recorded).orElseThrow().steps(id -> "m" + id).stream()
                .map(step -> (step.member() + " " + step.name() + " " + step.peer()).strip()
                        + (step.nanos().isPresent() ? " @" + step.nanos().getAsLong() : ""))
                .toList();
    }

    /** The voter's clock is far behind, and an earlier pre-vote has failed. */
    @Test
    void aVotersStepsStandBetweenTheRequestAndTheReceipt() {
        List<ElectionStep> winner = List.of(step(Kind.FOLLOWS, 3, 4, 0),
                step(Kind.LEADER_GONE, 3, 0, 100), step(Kind.PRE_CANDIDATE, 0, 5, 101),
                step(Kind.PRE_VOTE_ASKED, 2, 5, 102), step(Kind.PRE_CANDIDATE, 0, 5, 110),
                step(Kind.PRE_VOTE_ASKED, 2, 5, 111), step(Kind.PRE_VOTE_ASKED, 3, 5, 112),
                step(Kind.PRE_VOTE_RECEIVED, 2, 5, 113), step(Kind.CANDIDATE, 0, 5, 114),
                step(Kind.VOTE_ASKED, 2, 5, 115), step(Kind.VOTE_RECEIVED, 2, 5, 116),
                step(Kind.LEADER, 0, 5, 117), step(Kind.FORCED, 0, 5, 118),
                step(Kind.ACKNOWLEDGED, 2, 5, 119), step(Kind.FIRST_COMMIT, 0, 5, 120));
        List<ElectionStep> voter = List.of(step(Kind.PRE_VOTE_REFUSED, 1, 5, -9),
                step(Kind.PRE_VOTE_GRANTED, 1, 5, -8), step(Kind.VOTE_GRANTED, 1, 5, -7),
                step(Kind.FOLLOWS, 1, 5, -6));

        assertThat(told(Map.of(1L, winner, 2L, voter))).containsExactly("m1 leader gone m3 @0",
                "m1 pre candidate @10", "m1 pre vote asked m2 @11", "m1 pre vote asked m3 @12",
                "m2 pre vote granted m1", "m1 pre vote received m2 @13", "m1 candidate @14",
                "m1 vote asked m2 @15", "m2 vote granted m1", "m1 vote received m2 @16",
                "m1 leader @17", "m2 follows m1", "m1 forced @18", "m1 acknowledged m2 @19",
                "m1 first commit @20");
    }

    @Test
    void theHighestTermCountsAndAnEarlierReasonDoesNot() {
        List<ElectionStep> earlier = List.of(step(Kind.CANDIDATE, 0, 2, 0),
                step(Kind.LEADER, 0, 2, 1), step(Kind.VOTE_REFUSED, 2, 3, 2));
        List<ElectionStep> later = List.of(step(Kind.LEADER_GONE, 3, 0, 0),
                step(Kind.FOLLOWS, 1, 2, 1), step(Kind.CANDIDATE, 0, 3, 5),
                step(Kind.VOTE_ASKED, 1, 3, 6), step(Kind.LEADER, 0, 3, 7));

        assertThat(told(Map.of(1L, earlier, 2L, later))).containsExactly("m2 candidate @0",
                "m2 vote asked m1 @1", "m2 leader @2", "m1 vote refused m2");
    }

    @Test
    void withoutAWinnerThereIsNoStory() {
        assertThat(ElectionStory.last(Map.of(1L, List.of(step(Kind.PRE_CANDIDATE, 0, 2, 0)))))
                .isEmpty();
    }
}
