// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The state in which a host leaves its directory. */
class CloseTest {
    @Test
    void aHostWritesItsLastFileBeforeItIsClosed() throws IOException {
        Cluster cluster = new Cluster(1, builder -> builder);
        RaftHost host = cluster.open(1);
        cluster.stalls.backgroundBeginsAfter(Duration.ofSeconds(3));
        cluster.startGroup(host, 1, GroupStart.NEW, new Journal());
        cluster.stalls.backgroundBeginsAfter(Duration.ZERO);

        cluster.result(host.closeAsync());

        assertThat(cluster.disk(1).exists(Path.of("/member/peers/host.peers"))).isTrue();
    }

    /** The near follower is elected long before the distant one hears of it. */
    @Test
    void closingLeaderPassesOnTheProposalsOfADistantFollower() throws IOException {
        Cluster cluster = Cluster.of(3);
        long leader = cluster.awaitLeader();
        long distant = leader % 3 + 1;
        cluster.write(leader, "first");
        EventLoop link = cluster.loops.loop("link", thrown -> {
            throw new AssertionError(thrown);
        });
        cluster.courier = (parcel, deliver, lose) -> link.schedule(deliver, Duration
                .ofMillis(parcel.from() == distant || parcel.to() == distant ? 100 : 1).toNanos());
        cluster.write(distant, "second");
        cluster.write(leader, "third");

        var inFlight = cluster.node(distant).propose(Journal.line("fourth"));
        assertThat(cluster.stop(leader)).isLessThan(Duration.ofSeconds(1));

        cluster.succeed(inFlight);
    }

    @Test
    void idleLeaderClosesAtOnce() throws IOException {
        Cluster cluster = Cluster.of(3);
        long leader = cluster.awaitLeader();
        cluster.write(leader % 3 + 1, "forwarded");
        cluster.loops.runFor(Duration.ofSeconds(2));

        assertThat(cluster.stop(leader)).isLessThan(Duration.ofMillis(100));
    }
}
