// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.etcd.StatusResponse;
import io.jangada.cli.doctor.Finding.Level;
import io.jangada.cli.doctor.Survey.Seen;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One member keeps leader 1 in term 5 at index 100. A suspect tells a series of statuses, and then stops answering. */
class LeaderComparisonTest implements LeaderComparison.Calls {
    private static final Seen STEADY = seen("steady", 1, 5, 100);

    private final Deque<Seen> later = new ArrayDeque<>();
    private boolean hasQuorum = true;
    private int readCount;

    private static Seen seen(String endpoint, long leader, long term, long index) {
        return new Seen(endpoint, StatusResponse.newBuilder().setLeader(leader).setRaftTerm(term)
                .setRaftIndex(index).build(), Optional.empty(), Optional.empty());
    }

    private static Seen told(long leader, long term, long index) {
        return seen("suspect", leader, term, index);
    }

    @Override
    public Optional<Seen> again(Seen member) {
        return Optional.ofNullable(member.equals(STEADY) ? STEADY : later.poll());
    }

    @Override
    public boolean reads(Seen member) {
        readCount++;
        return hasQuorum;
    }

    private List<Level> verdict(Seen first, Seen... next) {
        later.clear();
        later.addAll(List.of(next));
        return new LeaderComparison(this).disputes(List.of(first, STEADY)).stream()
                .map(dispute -> dispute.finding().level()).toList();
    }

    @ParameterizedTest
    @CsvSource({"2, 4, 900", "2, 6, 10", "2, 5, 100", "1, 4, 100", "1, 5, 99"})
    void differenceThatOutlastsReadsIsASplitBrain(long leader, long term, long index) {
        Seen same = told(leader, term, index);

        assertThat(verdict(same, same, same)).containsExactly(Level.PROBLEM);
    }

    @Test
    void memberThatAgreesOrCampaignsCostsNoRead() {
        assertThat(verdict(told(1, 5, 100))).isEmpty();
        assertThat(verdict(told(0, 9, 90))).isEmpty();
        assertThat(readCount).isZero();
    }

    @Test
    void electionBetweenTwoStatusesIsNoDispute() {
        assertThat(verdict(told(2, 4, 99), told(1, 5, 100))).isEmpty();
        assertThat(verdict(told(2, 4, 99), told(3, 6, 101))).isEmpty();
    }

    @Test
    void statusThatIsPublishedLateIsNoDispute() {
        assertThat(verdict(told(1, 5, 99), told(1, 5, 99), told(1, 5, 100))).isEmpty();
    }

    @Test
    void laggingMemberAndLeaderThatStepsDownAreNoDispute() {
        hasQuorum = false;

        assertThat(verdict(told(1, 5, 10), told(1, 5, 10), told(1, 5, 10))).isEmpty();
        assertThat(verdict(told(2, 4, 99), told(0, 4, 99))).isEmpty();
    }

    @Test
    void otherLeaderWithoutProofIsOnlyAWarning() {
        Seen deposed = told(2, 4, 99);

        assertThat(verdict(deposed)).as("it stops answering").containsExactly(Level.WARNING);
        hasQuorum = false;
        assertThat(verdict(deposed, deposed, deposed)).containsExactly(Level.WARNING);
    }
}
