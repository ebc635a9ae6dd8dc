// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.health;

import io.jangada.api.etcd.AlarmMember;
import io.jangada.api.etcd.AlarmType;
import io.jangada.network.tls.KnownCertificate;
import io.jangada.raftnode.status.internal.MemberFact;
import io.jangada.server.internal.cluster.Origin;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The facts of a sound member m1 of three. A test changes some of them. */
final class Observed {
    static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");
    static final Map<Long, String> NAMES = Map.of(1L, "m1", 2L, "m2", 3L, "m3");

    String name = "m1";
    List<MemberFact> group = List.of(new MemberFact.Unapplied(5_000),
            new MemberFact.FollowerLags(2, 5_000),
            new MemberFact.ReadFailed(Duration.ofMinutes(10)));
    Optional<Duration> leaderless = Optional.empty();
    Duration stalled = Duration.ofMillis(4_999);
    boolean isLearner;
    int elections = 4;
    OriginFacts origin = new OriginFacts(Origin.PLAIN, Map.of());
    List<PeerFacts> peers = List.of(new PeerFacts("m2", "", 3), new PeerFacts("m3", "", 0));
    DiskFacts disk = new DiskFacts(List.of(), Duration.ZERO, Duration.ZERO, List.of());
    StoreFacts store = new StoreFacts(79, 100, List.of(), NAMES);
    List<TlsFacts> tls = List.of();
    StandbyFacts standby = StandbyFacts.NONE;
    Duration pause = Duration.ZERO;
    LoadFacts load = new LoadFacts(List.of(), List.of(), false, Optional.empty());

    Facts facts() {
        return new Facts(1, name, 3, Duration.ofSeconds(1), NOW,
                new GroupFacts(group, leaderless, stalled, isLearner, MissingFounders.NONE),
                elections, origin, peers, disk, store, standby, tls, pause, load);
    }

    static KnownCertificate own(String issuer, int daysLeft) {
        return new KnownCertificate(Path.of("own.pem"), false, "CN=m1", issuer, Instant.EPOCH,
                NOW.plus(Duration.ofDays(daysLeft)));
    }

    static KnownCertificate authority(String subject, int daysLeft) {
        return new KnownCertificate(Path.of("ca.pem"), true, subject, subject, Instant.EPOCH,
                NOW.plus(Duration.ofDays(daysLeft)));
    }

    static AlarmMember alarm(AlarmType type, long member) {
        return AlarmMember.newBuilder().setAlarm(type).setMemberID(member).build();
    }
}
