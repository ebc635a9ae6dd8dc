// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.model.Message;
import io.jangada.raftnode.protocol.internal.PeerMessage;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LeaderBalanceTest {
    /** {@code -Djangada.groups=1000} begins with 582, 418 and 0 leaders. */
    private static final int GROUPS = Integer.getInteger("jangada.groups", 150);

    @Test
    @Tag("thorough")
    void aHostThatReturnsGetsItsShareWithFewTransfers() throws IOException {
        Fleet fleet = Fleet.onThreeHosts(GROUPS).balancing().start();
        fleet.cluster.result(fleet.host(3).closeAsync());
        int first = GROUPS * 582 / 1000;
        LongStream.rangeClosed(1, GROUPS)
                .forEach(group -> fleet.priorities(group, Map.of(group <= first ? 1L : 2L, 1)));
        fleet.run(6);
        fleet.start(3);
        fleet.run(3);
        assertThat(fleet.leaderCounts()).containsExactly(first, GROUPS - first, 0);

        LongStream.rangeClosed(1, GROUPS).forEach(group -> fleet.priorities(group, Map.of()));

        assertThat(fleet.transfersIn(8)).isBetween(GROUPS / 3, GROUPS / 3 * 11 / 10);
        assertThat(Collections.max(fleet.leaderCounts()) - Collections.min(fleet.leaderCounts()))
                .isLessThan(2);
        assertThat(fleet.transfersIn(10)).isZero();
    }

    @Test
    @Tag("thorough")
    void aHostTakesALimitedNumberOfLeadersAtOnce() throws IOException {
        Fleet fleet = new Fleet(140, group -> List.of(group % 4 + 1, 5L)).start();
        LongStream.rangeClosed(1, 140).forEach(group -> fleet.priorities(group, Map.of(5L, -1)));
        fleet.run(3);
        fleet.cluster.loses = parcel -> parcel.message().orElse(null) instanceof Message.TimeoutNow;

        LongStream.rangeClosed(1, 140).forEach(group -> fleet.priorities(group, Map.of(5L, 1)));

        assertThat(fleet.transfersIn(3)).isEqualTo(64);
    }

    @Test
    void prioritiesWinAndTheOtherGroupsAreBalanced() throws IOException {
        Fleet fleet = Fleet.onThreeHosts(18).balancing().start();
        LongStream.rangeClosed(1, 18)
                .forEach(group -> fleet.priorities(group, Map.of(group <= 12 ? 1L : 2L, 1)));
        fleet.run(5);

        LongStream.rangeClosed(13, 18).forEach(group -> fleet.priorities(group, Map.of()));

        assertThat(fleet.transfersIn(15)).isEqualTo(3);
        assertThat(fleet.leaderCounts()).containsExactly(12, 3, 3);
    }

    @Test
    void aBalancedHostOnlyAsksEachPeerOnceASecond() throws IOException {
        assertThat(offersInTenSeconds(Fleet.onThreeHosts(9).balancing().start())).hasSize(2 * 10)
                .allMatch(offer -> offer.priorities().isEmpty());
    }

    @Test
    void neitherCountsNorDeclinedOffersWakeAGroup() throws IOException {
        Fleet fleet = Fleet.onThreeHosts(9).balancing().start();
        fleet.run(10);
        long leader = fleet.leader(1);

        fleet.node(leader, 1).leaderPriorities(Map.of(leader % 3 + 1, 1));

        assertThat(fleet.cluster.loops.runUntil(
                () -> LongStream.of(1, 2, 3).anyMatch(id -> fleet.host(id).status().awake() > 0),
                Duration.ofSeconds(10))).isFalse();
    }

    @Test
    void aClosingHostHandsOverItsSleepingGroups() throws IOException {
        Fleet fleet = Fleet.onThreeHosts(9).balancing().start();
        fleet.run(10);
        fleet.transfers = 0;

        fleet.cluster.result(fleet.host(1).closeAsync());

        assertThat(fleet.transfers).isEqualTo(3);
        assertThat(fleet.host(2).status().leaders() + fleet.host(3).status().leaders())
                .isEqualTo(9);
    }

    @Test
    void byDefaultAHostOffersNothing() throws IOException {
        assertThat(offersInTenSeconds(Fleet.onThreeHosts(9).start())).isEmpty();
    }

    private static List<PeerMessage.LeaderOffer> offersInTenSeconds(Fleet fleet) {
        fleet.run(10);
        List<PeerMessage.LeaderOffer> offers = new ArrayList<>();
        fleet.cluster.peers(1).losesNote = note -> {
            if (PeerMessage.decode(note).orElseThrow() instanceof PeerMessage.LeaderOffer offer) {
                offers.add(offer);
            }
            return false;
        };
        fleet.run(10);
        return offers;
    }

    /** The number of hosts is also the seed. In every fifth group, each member has random priorities of its own. */
    @ParameterizedTest
    @ValueSource(ints = {4, 7, 20})
    @Tag("thorough")
    void groupsOnDifferentHostsComeToRest(int hostCount) throws IOException {
        Random random = new Random(hostCount);
        List<Long> ids = new ArrayList<>(LongStream.rangeClosed(1, hostCount).boxed().toList());
        Fleet fleet = new Fleet(GROUPS * hostCount / 25, _ -> {
            Collections.shuffle(ids, random);
            return ids.stream().limit(3).sorted().toList();
        }).balancing().start();
        fleet.membersByGroup.forEach(
                (group, members) -> fleet.priorities(group, Map.of(members.get(0), 1)));
        fleet.run(5);

        fleet.membersByGroup.forEach((group, members) -> members.forEach(id -> {
            Map<Long, Integer> own = new TreeMap<>();
            members.forEach(member -> own.put(member, group % 5 == 0 ? random.nextInt(3) : 0));
            fleet.node(id, group).leaderPriorities(own);
        }));

        assertThat(fleet.transfersIn(30)).isBetween(1, fleet.membersByGroup.size());
        assertThat(fleet.transfersIn(15)).isZero();
        fleet.membersByGroup.keySet().stream().filter(group -> group % 5 != 0).forEach(group -> {
            int leaders = fleet.host(fleet.leader(group)).status().leaders();
            assertThat(fleet.members(group)).as("group %d with %s", group, fleet.leaderCounts())
                    .allMatch(id -> fleet.host(id).status().leaders() >= leaders - 1);
        });
    }
}
