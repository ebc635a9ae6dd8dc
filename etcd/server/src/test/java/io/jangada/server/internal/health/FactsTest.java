// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.etcd.AlarmMember;
import io.jangada.api.etcd.AlarmType;
import io.jangada.network.tls.KnownCertificate;
import io.jangada.raftnode.GroupProblem;
import io.jangada.raftnode.status.internal.MemberFact;
import io.jangada.raftnode.status.internal.MemberProblem;
import io.jangada.raftnode.status.internal.MemberProblem.Loss;
import io.jangada.server.internal.apply.Fences;
import io.jangada.server.internal.cluster.Origin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The judgement, for facts that differ from those of a sound member in one respect. */
class FactsTest {
    private final Observed member = new Observed();

    private List<String> found() {
        List<Finding> findings = member.facts().judge().findings();
        assertThat(findings).noneMatch(one -> one.advice().isEmpty());
        return findings.stream()
                .map(one -> one.level().label() + " " + one.check() + ": " + one.text()).toList();
    }

    private String advice() {
        return member.facts().judge().findings().get(0).advice();
    }

    @Test
    void memberJustWithinAllLimitsHasNoFinding() {
        assertThat(found()).isEmpty();
    }

    private void has(MemberFact... facts) {
        member.group = List.of(facts);
    }

    private void leaderless(int millis, int reached, boolean isUnelectable) {
        member.leaderless = Optional.of(Duration.ofMillis(millis));
        has(new MemberProblem.NoLeader(3, reached, isUnelectable, ""));
    }

    @Test
    void missingLeaderBecomesAProblemAfterThreeElectionTimeouts() {
        leaderless(2_999, 1, false);
        assertThat(found()).containsExactly("warning quorum: m1 has no leader");
        leaderless(3_000, 1, false);
        assertThat(found()).containsExactly(
                "problem quorum: m1 has no leader after waiting 3 s: it can reach only 1 of 3 voters, so it has no majority");
        assertThat(advice()).contains("snapshot save --data-dir").doesNotContain("remove", "empty");
        leaderless(3_000, 2, false);
        assertThat(found()).singleElement().asString()
                .endsWith("although it can reach 2 of 3 voters");
    }

    @Test
    void clusterThatCannotHealIsAProblemAtOnce() {
        leaderless(0, 3, true);
        assertThat(found()).singleElement().asString().startsWith("problem quorum")
                .contains("nobody can be elected");
        has(new MemberFact.RivalHeard());
        assertThat(found()).singleElement().asString()
                .startsWith("problem quorum: there are two groups");
    }

    @Test
    void fifthElectionIsAWarning() {
        member.elections = 5;
        assertThat(found()).containsExactly(
                "warning elections: m1 has seen 5 leader changes in 15 minutes");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"REPAIRABLE | warning vote: m1 has lost data",
        "LACKS_VOLUME | warning vote: m1 has lost data and does not vote: its directories have different markers",
        "LEFT_BEHIND_WITH_OTHERS | problem vote: m1 does not vote: its log may have diverged",
        "LEFT_BEHIND_ALONE | problem vote: m1 votes alone, as a single-member cluster"})
    void memberSaysWhatItsLossIs(Loss loss, String begin) {
        has(new MemberProblem.LostData(loss, ""));
        assertThat(found()).singleElement().asString().startsWith(begin);
    }

    @Test
    void peerHasItsReasonAndAdviceForIt() {
        member.peers = List.of(new PeerFacts("m2", "Connection refused", 3));
        assertThat(found())
                .containsExactly("warning peers: m1 is not connected to m2: Connection refused");
        assertThat(advice()).contains("firewall");
        member.peers = List.of(new PeerFacts("m2", "the other end does not speak TLS", 3));
        assertThat(advice()).contains("https");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            member 2 is wanted, but this is 3 | Correct the peer URL
            a majority of the imported members has not started yet | Start the other
            a majority of the restored members has not started yet | Start the other
            """)
    void refusalOfARunningPeerIsNotBlamedOnTheFirewall(String reason, String advice) {
        member.peers = List.of(new PeerFacts("m2", "refused: " + reason, 3));
        assertThat(advice()).startsWith(advice);
    }

    @Test
    void peerOfAnotherOriginIsASplitBrain() {
        var refused = (Origin.Refused) Origin.PLAIN.forced(5).meet(1, 2, Origin.PLAIN.forced(6), 0);
        member.peers = List.of(new PeerFacts("m2", refused.reason(), 3));

        assertThat(found()).contains(
                "problem origin: split brain: two origins under one cluster ID: m1 and m2 refuse to connect to"
                        + " each other, because a restore or --force-new-cluster has left them in different clusters");
    }

    @Test
    void peerOfAnotherHistoryIsASplitBrain() {
        member.origin = new OriginFacts(Origin.PLAIN.inHistory(0xa), Map.of());
        has(new MemberProblem.OtherHistory(Map.of(2L, 0xbL), ""));

        assertThat(found()).containsExactly(
                "problem origin: split brain: two origins under one cluster ID: the cluster of m1 was begun empty"
                        + " (history a), but its peer m2 has the history b");
    }

    /* Another test finds the words of that page in the code that logs them. */
    @Test
    void reasonsWithAdviceAreThoseOfTheTroubleshootingPage() throws IOException {
        String page = Files.readString(Path.of("../../docs/server/troubleshooting.md"));
        assertThat(PeerFacts.ADVICE).allMatch(row -> page.contains(row.getKey()));
    }

    @Test
    void olderPeerIsAWarning() {
        member.peers = List.of(new PeerFacts("m2", "", 2), new PeerFacts("m3", "", 4));
        assertThat(found()).singleElement().asString()
                .startsWith("warning versions: m2 runs an older version");
    }

    @Test
    void refusedPeerIsAWarning() {
        has(new MemberProblem.OlderPeers(""));
        assertThat(found()).containsExactly(
                "warning versions: m1 refuses a peer that runs a release older than 0.7.0");
    }

    @Test
    void lagIsInEntriesOrInTime() {
        has(new MemberFact.Unapplied(5_001), new MemberFact.FollowerLags(3, 6_000));
        assertThat(found()).containsExactly("warning lag: m1 is 5001 entries behind",
                "warning lag: m3 is 6000 entries behind");
        has(new MemberFact.Unapplied(1));
        member.stalled = Duration.ofSeconds(5);
        assertThat(found()).containsExactly(
                "warning lag: m1 has applied nothing for 5 s, and is 1 entry behind");
        has(new MemberFact.Unapplied(1), new MemberProblem.DiskFull(false, true, ""));
        assertThat(found()).singleElement().asString().startsWith("problem lag");
    }

    private void room(boolean isFull, long usableMegabytes, long totalMegabytes) {
        has(new MemberProblem.DiskFull(isFull, false, ""));
        member.disk = new DiskFacts(
                List.of(new DiskFacts.Room(Path.of("d"), usableMegabytes * 1_000_000,
                        totalMegabytes * 1_000_000)),
                Duration.ZERO, Duration.ZERO, List.of());
    }

    @Test
    void diskIsNearlyFullOnlyIfBothItsShareAndItsBytesAreLow() {
        room(false, 2_000, 1_000_000);
        assertThat(found()).isEmpty();
        room(false, 100, 2_000);
        assertThat(found()).isEmpty();
        room(false, 0, 0);
        assertThat(found()).as("the size is unknown").isEmpty();
        room(false, 99, 2_000);
        assertThat(found()).containsExactly(
                "warning disk: the disk of m1 is nearly full: 99 MB are free in d");
        room(true, 99, 2_000);
        assertThat(found()).containsExactly(
                "problem disk: the disk of m1 is full, and the member refuses writes");
    }

    @Test
    void slowForceIsAWarningAndAHangingOneAProblem() {
        Duration slow = Duration.ofMillis(700);
        member.disk = new DiskFacts(List.of(), slow, slow, List.of());
        assertThat(found()).singleElement().asString().startsWith("warning fsync")
                .contains("700 ms");
        member.disk = new DiskFacts(List.of(), Duration.ofSeconds(5), slow, List.of());
        assertThat(found()).singleElement().asString()
                .startsWith("problem fsync: the disk of m1 hangs");
    }

    @Test
    void memberWithALossPointsToAMissingVolume() {
        has(new MemberProblem.LostData(Loss.REPAIRABLE, ""));

        assertThat(advice()).contains("elect no leader, a volume may be missing");
    }

    @Test
    void bothSidesNameWhatKeepsARepairWaiting() {
        has(new MemberProblem.LostData(Loss.REPAIRABLE, "lost"),
                new MemberProblem.DiskLow("no room"),
                new MemberProblem.RepairWaits(GroupProblem.NO_PROGRESS, "no snapshot"));
        assertThat(found()).endsWith("warning vote: m1 is not repaired yet: no room",
                "warning vote: m1 is not repaired yet: no snapshot");

        has(new MemberProblem.SaveFailed(true, "no room", "the library's advice"));
        assertThat(found()).containsExactly("warning lag: m1 cannot write a snapshot: no room");
    }

    @Test
    void failedSaveIsAWarningWithoutTheAdviceOfTheLibrary() {
        has(new MemberProblem.SaveFailed(false, "I/O error", "call RaftNode.takeSnapshot"));
        assertThat(found()).containsExactly(
                "warning lag: m1 cannot save its database, so its log grows: I/O error");
        assertThat(advice()).startsWith("Check the disk");
    }

    @Test
    void stuckFollowerNamesItsLeader() {
        has(new MemberProblem.NoProgress(2, 17, ""));
        assertThat(found()).containsExactly(
                "warning lag: m1 hears its leader m2, but is stuck at commit index 17");
    }

    @Test
    void snapshotThatDoesNotFitIsAWarning() {
        has(new MemberProblem.DiskLow("no room"));
        assertThat(found()).containsExactly("warning disk: the disk of m1 is nearly full: no room");
    }

    @Test
    void memberWithoutALossSaysWhyItDoesNotVote() {
        has(new MemberFact.NoVote(true), new MemberProblem.LossDisputed(""));
        assertThat(found()).singleElement().asString()
                .startsWith("warning vote: m1 does not vote yet: it is waiting for a majority");
        has(new MemberFact.NoVote(false));
        assertThat(found())
                .containsExactly("warning vote: m1 does not vote until it has caught up");
        member.isLearner = true;
        assertThat(found()).singleElement().asString()
                .startsWith("warning members: m1 is a learner");
    }

    @Test
    void memberWithoutAStateLacksALeaderOnlyIfItKnowsNone() {
        has(new MemberProblem.NoState(""));
        assertThat(found()).isEmpty();
        member.leaderless = Optional.of(Duration.ofSeconds(3));
        assertThat(found()).containsExactly("problem quorum: m1 has no leader after waiting 3 s");
    }

    @Test
    void busyMemberHasNoFinding() {
        has(new MemberProblem.ApplyWaits(false, ""), new MemberFact.Unapplied(1),
                new MemberProblem.DiskHangs(""));
        assertThat(found()).isEmpty();
    }

    @Test
    void damageAndPausesAreWarnings() {
        has(new MemberFact.ReadFailed(Duration.ofMinutes(9)), new MemberProblem.LogUnreadable(""));
        member.disk = new DiskFacts(List.of(), Duration.ZERO, Duration.ZERO,
                List.of(Path.of("db.corrupt"), Path.of("1.wal.damaged")));
        member.pause = Duration.ofSeconds(3);
        assertThat(found()).containsExactly("warning data: m1 cannot read old entries of its log",
                "warning data: m1 has set aside corrupt or outdated data: db.corrupt, 1.wal.damaged",
                "warning pauses: the process of m1 paused for 3 s in the last minute");
    }

    @Test
    void quotaWarnsBeforeItsAlarm() {
        member.store = new StoreFacts(80, 100, List.of(Observed.alarm(AlarmType.NOSPACE, 2)),
                Observed.NAMES);
        assertThat(found()).containsExactly("warning space: m1 uses 80 B of its quota of 100 B",
                "problem alarms: NOSPACE on m2: the cluster refuses writes");
        assertThat(advice()).contains("--auto-compaction-mode=size");
    }

    @Test
    void memberThatCompactsBySizeWarnsOnlyOfItsCurrentKeys() {
        member.store = new StoreFacts(99, 100, 0, OptionalLong.of(79), List.of(), Observed.NAMES);
        assertThat(found()).isEmpty();
        member.store = new StoreFacts(99, 100, 0, OptionalLong.of(80), List.of(), Observed.NAMES);
        assertThat(found())
                .containsExactly(
                        "warning space: m1 uses 80 B of its quota of 100 B for current keys");
        assertThat(advice()).startsWith("Delete keys");
    }

    @Test
    void alarmOfAnUnknownTypeIsNotTakenForDifferentData() {
        member.store = new StoreFacts(1, 100,
                List.of(AlarmMember.newBuilder().setAlarmValue(7).setMemberID(2).build()),
                Observed.NAMES);
        assertThat(found())
                .containsExactly("warning alarms: an alarm of the unknown type 7 is raised on m2");
    }

    @Test
    void graceAfterAnUpgradeNamesTheQuotaThatEndsIt() {
        member.store = new StoreFacts(300, 100, 600, OptionalLong.empty(), List.of(),
                Observed.NAMES);
        assertThat(found()).containsExactly("warning space: m1 uses 300 B of its quota of 100 B");
        assertThat(advice()).contains("writes are still accepted",
                "--quota-backend-bytes to 600 or more");
    }

    private String adviceForCorrupt(Map<Long, String> names, long... ids) {
        member.store = new StoreFacts(0, 0,
                LongStream.of(ids).mapToObj(id -> Observed.alarm(AlarmType.CORRUPT, id)).toList(),
                names);
        return advice();
    }

    @Test
    void corruptMemberGivesUpItsDataOnlyToASoundMajority() {
        assertThat(adviceForCorrupt(Observed.NAMES, 1)).contains("move its data directory away");
        assertThat(
                List.of(adviceForCorrupt(Map.of(1L, "m1"), 1), adviceForCorrupt(Observed.NAMES, 0),
                        adviceForCorrupt(Observed.NAMES, 1, 2),
                        adviceForCorrupt(Map.of(1L, "m1", 2L, "", 3L, ""), 1)))
                .allMatch(advice -> advice.contains("Keep all data directories"));
    }

    @Test
    void alarmWithoutAMemberNamesTheCluster() {
        member.store = new StoreFacts(0, 0,
                List.of(Observed.alarm(AlarmType.CORRUPT, 0), Observed.alarm(AlarmType.NOSPACE, 0),
                        AlarmMember.newBuilder().setAlarmValue(7).build()),
                Observed.NAMES);

        assertThat(found()).containsExactly(
                "problem alarms: CORRUPT on the cluster: the alarm names no member, and the cluster refuses writes",
                "problem alarms: NOSPACE on the cluster: the cluster refuses writes",
                "warning alarms: an alarm of the unknown type 7 is raised on the cluster");
    }

    @Test
    void fenceOfAMoveIsNotTakenForDamage() {
        assertThat(adviceForCorrupt(Observed.NAMES, Fences.of(7, 1).getMemberID()))
                .contains("Run the switch again", "Do not disarm");
    }

    private List<String> found(KnownCertificate... all) {
        member.tls = List.of(new TlsFacts("peers", List.of(all), ""));
        return found();
    }

    @Test
    void certificateAndAuthorityWarnThirtyDaysAhead() {
        assertThat(found(Observed.own("CN=a", 31), Observed.authority("CN=a", 31))).isEmpty();
        assertThat(found(Observed.own("CN=a", 30), Observed.authority("CN=a", 1))).containsExactly(
                "warning certificates: the certificate CN=m1 that m1 presents to peers expires at"
                        + " 2030-01-31T00:00:00Z, in 30 days (own.pem)",
                "warning certificates: the CA CN=a that m1 trusts for peers expires at 2030-01-02T00:00:00Z, in 24"
                        + " hours (ca.pem)");
    }

    @Test
    void certificateThatIsOutOfDateIsAProblem() {
        assertThat(found(Observed.own("CN=a", -1))).singleElement().asString().startsWith("problem")
                .contains("has expired");
        assertThat(found(new KnownCertificate(Path.of("f"), false, "CN=m1", "CN=a",
                Observed.NOW.plusSeconds(1), Instant.MAX)))
                .singleElement().asString().startsWith("problem").contains("is not valid before");
    }

    @Test
    void expiredAuthorityCountsAsFarAsTheMemberNeedsIt() {
        KnownCertificate own = Observed.own("CN=a", 99);
        assertThat(found(own, Observed.authority("CN=a", -1), Observed.authority("CN=a", 99)))
                .as("renewed").isEmpty();
        assertThat(found(own, Observed.authority("CN=a", 99), Observed.authority("CN=b", -1)))
                .singleElement().asString().startsWith("warning");
        assertThat(found(own, Observed.authority("CN=a", -1), Observed.authority("CN=b", 99)))
                .singleElement().asString().startsWith("problem");
        assertThat(found(own, Observed.authority("CN=b", -1))).singleElement().asString()
                .startsWith("problem");
    }
}
