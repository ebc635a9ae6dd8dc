// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.toolclient.reader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Status;
import io.jangada.server.internal.apply.Fences;
import io.jangada.toolclient.connection.EtcdClient;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class SnapshotSourceTest {
    @AutoClose
    private final ScriptedMember leader = new ScriptedMember(1);
    @AutoClose
    private final ScriptedMember second = new ScriptedMember(2);
    @AutoClose
    private final ScriptedMember third = new ScriptedMember(-3);
    @AutoClose
    private final EtcdClient client = new EtcdClient(
            List.of(leader.endpoint(), second.endpoint(), third.endpoint()), 60_000);
    private final Side side = new Side("source", client, System::nanoTime);

    SnapshotSourceTest() throws IOException {
        side.connect();
    }

    @Test
    void leaderIsChosenOnlyIfNoFollowerIsFit() {
        assertThat(id(SnapshotSource.preferringFollower(side))).isEqualTo(2);
        second.read = Status.DEADLINE_EXCEEDED;
        assertThat(id(SnapshotSource.preferringFollower(side))).isEqualTo(-3);
        third.errors = List.of("memberID:18446744073709551613  alarm:CORRUPT");
        assertThat(id(SnapshotSource.preferringFollower(side))).isEqualTo(1);
        leader.close();
        assertThatThrownBy(() -> SnapshotSource.preferringFollower(side)).hasMessageContainingAll(
                "no member is up to date and healthy", leader.endpoint(),
                second.endpoint() + " cannot confirm", "CORRUPT");
    }

    /** Each half of a split cluster has its own leader, and confirms reads. */
    @Test
    void memberWithAnotherLeaderIsSkipped() {
        second.leader = 7;
        assertThat(id(SnapshotSource.preferringFollower(side))).isEqualTo(-3);

        side.findRestartedMembers();

        assertThat(side.answeringEndpoints()).containsExactly(leader.endpoint(), third.endpoint());
        assertThat(side.silentEndpoints()).isEmpty();
        assertThat(side.splitWarnings()).singleElement().asString()
                .startsWith("warning: ignoring " + second.endpoint());
    }

    /** A cluster on copies of the disks has the same member IDs, and may elect the same leader. */
    @ParameterizedTest
    @CsvSource({"2, 5, 9, 2", "1, 5, 9, -3", "2, 4, 9, -3", "2, 6, 9, -3", "2, 5, 8, -3",
        "2, 5, 10, -3"})
    void followerMustFitTheLogOfTheSource(long id, long term, long index, long chosen) {
        for (ScriptedMember member : List.of(leader, third)) {
            member.term = 5;
            member.index = 9;
        }
        second.id = id;
        second.term = term;
        second.index = index;

        assertThat(id(SnapshotSource.preferringFollower(side))).isEqualTo(chosen);
    }

    @Test
    void onlyACorruptAlarmForThisOrAnUnknownMemberCounts() {
        leader.errors = List.of("memberID:1 alarm:NOSPACE ", "memberID:11 alarm:CORRUPT ",
                "memberID:" + Fences.of(5, 1).getMemberID() + " alarm:CORRUPT ");
        assertThat(id(SnapshotSource.preferringSame(side))).isEqualTo(1);
        for (String member : List.of("memberID:1 ", "memberID:0 ", "")) {
            leader.errors = List.of(member + "alarm:CORRUPT ");
            assertThat(id(SnapshotSource.preferringSame(side))).as(member).isEqualTo(2);
        }
    }

    @Test
    void sameMemberIsNotItsCopyAtAnotherEndpoint() throws IOException {
        try (ScriptedMember copy = new ScriptedMember(1);
                EtcdClient both = new EtcdClient(List.of(copy.endpoint(), leader.endpoint()),
                        60_000)) {
            Side twins = new Side("source", both, System::nanoTime);
            twins.connect();

            for (String endpoint : both.endpoints()) {
                assertThat(SnapshotSource.preferringSame(twins.at(endpoint)).endpoint())
                        .isEqualTo(endpoint);
                assertThat(SnapshotSource.preferringFollower(twins.at(endpoint)).endpoint())
                        .isEqualTo(endpoint);
            }
        }
    }

    @Test
    void refusalOfTheUserIsNoFaultOfTheMember() {
        leader.read = Status.PERMISSION_DENIED;
        assertThatThrownBy(() -> SnapshotSource.first(client, _ -> {}))
                .hasMessage("PERMISSION_DENIED");
    }

    private static long id(Side side) {
        return side.status().getHeader().getMemberId();
    }
}
