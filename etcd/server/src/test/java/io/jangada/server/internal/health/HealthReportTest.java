// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.etcd.AlarmType;
import io.jangada.network.tls.KnownCertificate;
import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.status.internal.MemberFact;
import io.jangada.raftnode.status.internal.MemberProblem;
import io.jangada.server.internal.cluster.Origin;
import io.jangada.server.internal.scheduler.Lane;
import io.jangada.server.internal.scheduler.Load;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class HealthReportTest {
    private static Report troubled() {
        Observed member = new Observed();
        member.peers = List.of(new PeerFacts("m2", "refused by 10.0.0.2", 3));
        member.origin = new OriginFacts(Origin.PLAIN.forced(5).inHistory(-7), Map.of());
        member.standby = new StandbyFacts(-7, Optional.of(Duration.ZERO), false);
        member.tls = List.of(new TlsFacts("clients",
                List.of(Observed.own("CN=a", -1), Observed.authority("CN=a", 1)), ""));
        return member.facts().judge();
    }

    @Test
    void reportSurvivesItsJson() {
        assertThat(Report.parse(troubled().json().toString())).contains(troubled());
    }

    @Test
    void otherTextIsNoReport() {
        assertThat(List.of("", "404 page not found", "[]", "{}", "{\"id\":\"x\"}", "{\"id\":null}",
                "{\"id\":\"1\",\"health\":[{}],\"certificates\":[]}"))
                .allMatch(text -> Report.parse(text).isEmpty());
    }

    @Test
    void gaugesHaveTheWorstLevelOfEachCheck() {
        assertThat(troubled().gauges()).hasSize(Check.values().length)
                .containsEntry("certificates", 2)
                .containsEntry("peers", 1).containsEntry("disk", 0);
    }

    @Test
    void callerWithoutAUserLearnsOnlyWhatTheGaugesTell() {
        Report levels = troubled().levelsOnly();
        assertThat(levels.gauges()).isEqualTo(troubled().gauges());
        assertThat(levels.json().toString()).doesNotContain("m1", "m2", "10.0.0.2", "pem", "CN=",
                "2030", "origin", "standbyOf");
    }

    /* The other half is for the rest of the console's figures. */
    @Test
    void worstReportFitsHalfAnAnswerToAPeer() {
        String name = "\u0001".repeat(10_000);
        Observed member = new Observed();
        member.name = name;
        member.leaderless = Optional.of(Duration.ofDays(1));
        member.elections = 99;
        member.peers = Collections.nCopies(99, new PeerFacts(name, name, 1));
        member.origin = new OriginFacts(Origin.PLAIN.forced(5), IntStream.range(0, 99).boxed()
                .collect(Collectors.toMap(i -> name + i, _ -> Origin.PLAIN)));
        List<MemberFact> group = new ArrayList<>(
                List.of(new MemberProblem.NoLeader(99, 99, false, ""),
                        new MemberProblem.LostData(MemberProblem.Loss.REPAIRABLE, ""),
                        new MemberProblem.DiskFull(false, true, ""),
                        new MemberFact.ReadFailed(Duration.ZERO)));
        IntStream.range(0, 99).forEach(i -> group.add(new MemberFact.FollowerLags(1, 9_999 + i)));
        member.group = group;
        member.disk = new DiskFacts(Collections.nCopies(2, new DiskFacts.Room(Path.of("d"), 0, 1)),
                Duration.ofDays(1), Duration.ZERO, List.of(Path.of("f")));
        member.store = new StoreFacts(1, 1,
                Collections.nCopies(99, Observed.alarm(AlarmType.NOSPACE, 1)), Map.of(1L, name));
        List<KnownCertificate> certificates = new ArrayList<>(
                Collections.nCopies(99, Observed.authority(name, 1)));
        certificates.add(Observed.own(name, -1));
        member.tls = List.of(new TlsFacts("peers", certificates, name));
        member.pause = Duration.ofDays(1);
        member.load = new LoadFacts(
                Collections.nCopies(8,
                        new Load.OfLane(Lane.OPEN_CALLS, 0, 1, 1, 1, 1, 1, Optional.empty())),
                List.of(Lane.values()), true, Optional.empty());

        Report report = member.facts().judge();

        assertThat(report.json().toString().getBytes(StandardCharsets.UTF_8).length)
                .isLessThan(RaftHost.QUESTION_BYTES_MAX / 2);
        assertThat(report.level(Check.CERTIFICATES)).contains(Level.PROBLEM);
    }
}
