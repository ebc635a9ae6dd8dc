// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.network.HostPort;
import io.jangada.network.tcp.TcpInquiry.Reply;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.Roster;
import io.jangada.raftnode.VirtualEventLoops;
import io.jangada.raftnode.protocol.internal.MemberAddresses;
import io.jangada.server.internal.cluster.Origin;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A forced member of cluster 7 and the address of one former peer, in virtual time. */
class FormerPeersTest {
    private static final List<HostPort> ADDRESS = List.of(new HostPort("m2", 2380));

    private final VirtualEventLoops loops = new VirtualEventLoops();
    private Origin own = Origin.PLAIN.forced(5);
    private CompletableFuture<Reply> reply = silence();
    private int askedCount;
    private final FormerPeers peers = new FormerPeers(loops.loop("server", failure -> {
        throw new AssertionError(failure);
    }), 7, () -> own, _ -> {
        askedCount++;
        return reply;
    });

    private static CompletableFuture<Reply> silence() {
        return CompletableFuture.failedFuture(new IOException("Connection refused"));
    }

    private static CompletableFuture<Reply> member(long clusterId, Origin origin) {
        Roster roster = new Roster(clusterId, List.of(new Member(2, ADDRESS)));
        return CompletableFuture
                .completedFuture(new Reply(
                        MemberAddresses.encodeRoster(roster.clusterId(), roster.members()),
                        origin.encode()));
    }

    private List<Finding> findingsWith(CompletableFuture<Reply> next) {
        reply = next;
        loops.runFor(FormerPeers.INTERVAL.multipliedBy(2));
        return peers.facts(0).judge("m1");
    }

    @Test
    void oldMemberIsAProblemOnlyWhileItRuns() {
        peers.watch(ADDRESS);

        assertThat(findingsWith(silence())).isEmpty();
        assertThat(findingsWith(member(7, Origin.UNDECIDED))).isEmpty();
        assertThat(findingsWith(member(7, Origin.PLAIN))).singleElement().asString()
                .contains("PROBLEM", "split brain", "m2:2380 is still running");
        assertThat(findingsWith(silence())).isEmpty();
    }

    @Test
    void memberThatHasRejoinedIsNotAskedAgain() {
        peers.watch(ADDRESS);

        assertThat(findingsWith(member(7, own))).isEmpty();
        assertThat(askedCount).isOne();
    }

    @Test
    void memberOfAnotherClusterIsNotAskedAgain() {
        peers.watch(ADDRESS);

        assertThat(findingsWith(member(8, Origin.PLAIN))).isEmpty();
        assertThat(askedCount).isOne();
    }

    @Test
    void clusterThatWasNeverForcedAsksNobody() {
        own = Origin.PLAIN;
        peers.watch(ADDRESS);

        assertThat(findingsWith(silence())).isEmpty();
        assertThat(askedCount).isZero();
    }
}
