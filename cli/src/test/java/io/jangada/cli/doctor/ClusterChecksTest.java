// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.etcd.Member;
import io.jangada.api.etcd.ResponseHeader;
import io.jangada.api.etcd.StatusResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The doctor's verdict on three members, of which the first two are sound. */
class ClusterChecksTest {
    private static final List<Member> MEMBERS = LongStream.of(1, 2, 3).mapToObj(
            id -> Member.newBuilder().setID(id).setName("m" + id).addClientURLs("url" + id).build())
            .toList();

    private static StatusResponse.Builder status(long id) {
        return StatusResponse.newBuilder()
                .setHeader(ResponseHeader.newBuilder().setClusterId(7).setMemberId(id))
                .setLeader(1).setRaftIndex(10_000).setRaftAppliedIndex(10_000).setVersion("3.7.0")
                .setDbSize(10).setDbSizeQuota(100);
    }

    private static Survey.Seen seen(StatusResponse.Builder status, Duration ahead) {
        return new Survey.Seen("url" + status.getHeader().getMemberId(), status.build(),
                Optional.of(ahead), Optional.empty());
    }

    private static List<String> faults(List<Survey.Seen> third, String refusal) {
        List<Survey.Seen> all = new ArrayList<>(
                List.of(seen(status(1), Duration.ZERO), seen(status(2), Duration.ZERO)));
        all.addAll(third);
        Survey survey = new Survey(all,
                third.isEmpty()
                        ? Map.of("url3", new Survey.Silent("refused", false, Optional.empty()))
                        : Map.of(),
                MEMBERS, refusal, "", List.of());
        List<Finding> faults = new ClusterChecks(survey).findings().all().stream()
                .filter(one -> one.level() != Finding.Level.OK).toList();
        assertThat(faults).noneMatch(one -> one.advice().isEmpty());
        return faults.stream().map(one -> one.level() + " " + one.fact()).toList();
    }

    private static List<String> faults(StatusResponse.Builder third) {
        return faults(List.of(seen(third, Duration.ZERO)), "");
    }

    @Test
    void aSoundClusterHasNoFault() {
        assertThat(faults(status(3).setRaftAppliedIndex(5_000).setDbSize(79))).isEmpty();
    }

    @Test
    void aSilentMemberIsAWarningAndALostQuorumAProblem() {
        assertThat(faults(List.of(), "")).containsExactly("WARNING m3 does not answer: refused");
        assertThat(faults(List.of(), "timeout"))
                .contains("PROBLEM a linearizable read fails: timeout");
    }

    @Test
    void aMemberThatIsCutOffLagsBehindTheLeader() {
        assertThat(faults(status(3).setLeader(0).setRaftIndex(4_999).setRaftAppliedIndex(4_999)))
                .containsExactly("WARNING m3 knows no leader", "WARNING m3 is 5001 entries behind");
    }

    @Test
    void aMemberThatAnswersLaterDoesNotMakeTheOthersLag() {
        assertThat(faults(status(3).setRaftIndex(90_000).setRaftAppliedIndex(90_000))).isEmpty();
    }

    @Test
    void spaceVersionsAndClustersAreCompared() {
        assertThat(faults(status(3).setDbSize(80)))
                .containsExactly("WARNING m3 uses 80 B of its quota of 100 B");
        assertThat(faults(status(3).setDbSizeQuota(0))).isEmpty();
        assertThat(faults(status(3).setVersion("3.8.0")))
                .containsExactly("WARNING they differ: {3.7.0=[m1, m2], 3.8.0=[m3]}");
        assertThat(faults(
                status(3).setHeader(ResponseHeader.newBuilder().setClusterId(8).setMemberId(3))))
                .containsExactly("PROBLEM they belong to different clusters: {7=[m1, m2], 8=[m3]}");
    }

    @Test
    void aClockIsWrongOnlyIfTheTimeOfTheCallCannotExplainIt() {
        Instant sent = Instant.EPOCH.plusSeconds(100);
        Instant answered = sent.plusSeconds(10);
        assertThat(List.of(97, 105, 114)).map(second -> faults(
                List.of(seen(status(3),
                        Survey.ahead(Instant.EPOCH.plusSeconds(second), sent, answered))),
                ""))
                .containsExactly(List.of("WARNING m3 is 3 s behind this machine"), List.of(),
                        List.of("WARNING m3 is 4 s ahead of this machine"));
    }
}
