// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.etcd.Member;
import io.jangada.api.etcd.ResponseHeader;
import io.jangada.api.etcd.StatusResponse;
import io.jangada.server.internal.cluster.Origin;
import io.jangada.server.internal.health.Report;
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
                MEMBERS, refusal, "", List.of(), List.of(), 0);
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
                .contains("PROBLEM a linearizable read failed: timeout");
    }

    private static List<Finding> report(List<Survey.Seen> seen, List<Member> members,
            String refusal,
            String writeRefusal) {
        return new ClusterChecks(
                new Survey(seen, Map.of(), members, refusal, writeRefusal, List.of(), List.of(), 0))
                .findings()
                .all();
    }

    @Test
    void withoutAMajorityTheAdviceKeepsEveryDirectory() {
        List<Survey.Seen> wiped = List.of(seen(status(2).setLeader(0), Duration.ZERO));
        List<Member> unnamed = MEMBERS.stream().map(one -> one.toBuilder().clearName().build())
                .toList();
        for (List<Member> members : List.of(MEMBERS, unnamed)) {
            List<Finding> found = report(wiped, members, "timeout", "");
            assertThat(found).noneMatch(
                    one -> one.advice().contains("remove") || one.advice().contains("empty"));
            assertThat(found).filteredOn(one -> one.level() == Finding.Level.PROBLEM)
                    .singleElement().satisfies(one -> {
                        assertThat(one.fact()).endsWith(
                                "no majority: 1 of the 3 voters responded, but 2 are needed");
                        assertThat(one.advice()).contains("After the loss of a majority");
                    });
        }
    }

    @Test
    void refusedWriteOfAnEarlierReleaseNamesTheDisk() {
        assertThat(report(List.of(seen(status(1), Duration.ZERO)), MEMBERS.subList(0, 1), "",
                "etcdserver: mvcc: database space exceeded"))
                .anyMatch(
                        one -> one.level() == Finding.Level.PROBLEM && one.check().equals("disk"));
    }

    private static Survey.Seen judging(StatusResponse.Builder status, String findings) {
        return new Survey.Seen("url", status.build(), Optional.empty(),
                Report.parse("{id: '%d', health: [%s], certificates: []}"
                        .formatted(status.getHeader().getMemberId(), findings)));
    }

    @Test
    void aMembersJudgementReplacesThatOfItsStatusAndCountsOnce() {
        String newer = "{check: 'newer', level: 'warning', text: 'something', advice: 'act'}";
        List<Finding> found = report(List.of(judging(status(1), newer), judging(status(2), newer),
                judging(status(3).setDbSize(99).setRaftAppliedIndex(0), "")), MEMBERS, "", "");
        assertThat(found).filteredOn(one -> one.level() != Finding.Level.OK)
                .containsExactly(Finding.warning("newer", "something", "act"));
        assertThat(found).extracting(Finding::check).contains("disk", "fsync")
                .doesNotContain("scope");
    }

    @Test
    void disksAreNotCalledSoundWhileAMemberDoesNotTell() {
        List<Finding> found = report(
                List.of(judging(status(1), ""), judging(status(2), ""),
                        seen(status(3), Duration.ZERO)),
                MEMBERS, "", "");
        assertThat(found).extracting(Finding::check).doesNotContain("disk", "fsync");
        assertThat(found.getLast().fact()).contains("of m3 were not checked");
        assertThat(new Findings(found).exitCode()).isZero();
    }

    private static Survey.Seen of(Origin origin, long id, String endpoint) {
        return new Survey.Seen(endpoint, status(id).build(), Optional.empty(),
                Optional.of(new Report(id, new Report.Lineage(origin, 0), List.of(), List.of())));
    }

    @Test
    void twoOriginsOfOneMemberIdAreAProblemWithoutGoodNews() {
        List<Finding> found = report(List.of(of(Origin.PLAIN, 1, "a"),
                of(Origin.PLAIN.forced(5), 1, "b"), of(Origin.PLAIN, 2, "c")), MEMBERS, "", "");

        assertThat(found).singleElement().asString().contains("PROBLEM",
                "one cluster at a, c was not restored; another cluster at b was begun by --force-new-cluster (5)");
    }

    @Test
    void twoHistoriesAreTwoOrigins() {
        Origin first = Origin.PLAIN.inHistory(0xa);
        List<Finding> found = report(List.of(of(first, 1, "a"),
                of(Origin.PLAIN.inHistory(0xb), 2, "b"), of(first, 3, "c")), MEMBERS, "", "");

        assertThat(found).singleElement().asString().contains("PROBLEM",
                "one cluster at a, c was begun empty (history a); another cluster at b was begun empty (history b)");
    }

    @Test
    void memberWithoutAHistoryIdContradictsNone() {
        Origin first = Origin.PLAIN.inHistory(0xa);
        assertThat(report(List.of(of(first, 1, "a"), of(Origin.PLAIN, 2, "b"), of(first, 3, "c")),
                MEMBERS, "", "")).allMatch(one -> one.level() == Finding.Level.OK);
    }

    @Test
    void memberThatTellsNoOriginContradictsNone() {
        assertThat(report(List.of(of(Origin.PLAIN.forced(5), 1, "a"), judging(status(2), ""),
                of(Origin.UNDECIDED, 3, "c")), MEMBERS, "", ""))
                .allMatch(one -> one.level() == Finding.Level.OK);
    }

    @Test
    void silentEndpointOutsideTheMembershipIsAWarning() {
        Survey survey = new Survey(List.of(judging(status(1), "")),
                Map.of("url2", new Survey.Silent("url2: refused", true, Optional.empty())),
                MEMBERS.subList(0, 1), "", "", List.of(), List.of(), 0);

        assertThat(new ClusterChecks(survey).findings().all().getFirst()).asString()
                .contains("WARNING", "not in the member list", "url2: refused");
    }

    @Test
    void alarmsComeFromTheStatusToo() {
        assertThat(Surveyor.alarms(status(1).addErrors("etcdserver: no leader")
                .addErrors("memberID:18446744073709551615 alarm:NOSPACE ")
                .addErrors("alarm:CORRUPT ").build()))
                .extracting(alarm -> alarm.getAlarm() + " " + alarm.getMemberID())
                .containsExactly("NOSPACE -1", "CORRUPT 0");
    }

    @Test
    void aMemberThatIsCutOffLagsBehindTheLeader() {
        assertThat(faults(status(3).setLeader(0).setRaftIndex(4_999).setRaftAppliedIndex(4_999)))
                .containsExactly("WARNING m3 has no leader", "WARNING m3 is 5001 entries behind");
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
                .containsExactly(
                        "WARNING the members report different etcd API versions: {3.7.0=[m1, m2], 3.8.0=[m3]}");
        assertThat(faults(
                status(3).setHeader(ResponseHeader.newBuilder().setClusterId(8).setMemberId(3))))
                .containsExactly(
                        "PROBLEM the members belong to different clusters: {7=[m1, m2], 8=[m3]}");
    }

    @Test
    void aClockIsWrongOnlyIfTheTimeOfTheCallCannotExplainIt() {
        Instant sent = Instant.EPOCH.plusSeconds(100);
        Instant answered = sent.plusSeconds(10);
        assertThat(List.of(97, 105, 114)).map(second -> faults(
                List.of(seen(status(3),
                        Survey.ahead(Instant.EPOCH.plusSeconds(second), sent, answered))),
                ""))
                .containsExactly(
                        List.of("WARNING the clock of m3 is 3 s behind this machine's clock"),
                        List.of(),
                        List.of("WARNING the clock of m3 is 4 s ahead of this machine's clock"));
    }
}
