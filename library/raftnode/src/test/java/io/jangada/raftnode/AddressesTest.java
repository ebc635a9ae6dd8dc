// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.network.HostPort;
import io.jangada.raft.model.Bytes;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which addresses a host gives its network: docs/library/members.md. */
class AddressesTest {
    private static final Member MOVED = Member.of(3, "moved:3");
    private static final Member MOVED_AGAIN = Member.of(3, "again:3");

    private final Hosts hosts = new Hosts(5);

    AddressesTest() throws IOException {
        for (long id = 1; id <= 3; id++) {
            hosts.start(id, config(1, Hosts.member(3)));
            hosts.start(id, config(2, Hosts.member(3)));
        }
        hosts.lead(2, 1);
        hosts.lead(2, 2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void configurationWinsOverAnEntryThatTheHostHasStoredOrMissed(boolean isMissed)
            throws IOException {
        if (isMissed) {
            hosts.stop(1, 1);
        }
        update(1, MOVED);
        restart(1);

        hosts.start(1, config(1, MOVED_AGAIN));
        hosts.pause();

        assertKnown(MOVED_AGAIN);
    }

    @Test
    void updateWinsOverOlderOnesOfOtherGroupsAndOverARepeatedConfiguration() throws IOException {
        update(2, MOVED);
        update(1, MOVED_AGAIN);

        hosts.start(1, config(3, Hosts.member(3)));
        assertKnown(MOVED_AGAIN);
        restart(1);
        hosts.startStored(1);
        hosts.pause();
        assertKnown(MOVED_AGAIN);
    }

    @Test
    void missedUpdateCountsOnceTheOldAddressFailsAndTheMemberConfirmsIt() throws IOException {
        hosts.crash(1);
        update(1, MOVED);
        hosts.open(1);
        hosts.startStored(1);
        hosts.pause();
        assertKnown(Hosts.member(3));

        hosts.cluster.hub.cut(1, 3);
        hosts.pause();

        assertThat(hosts.node(1, 2).members()).contains(MOVED);
        assertThat(dialed()).startsWith(MOVED.addresses().get(0));
    }

    @Test
    void membersOwnWordIsTriedButReplacesNothing() throws IOException {
        restart(3);
        hosts.start(3, config(1, MOVED));

        hosts.cluster.hub.cut(1, 3);
        hosts.pause();

        assertThat(hosts.node(1, 1).members()).contains(Hosts.member(3));
        assertThat(dialed()).containsExactly(Hosts.member(3).addresses().get(0),
                MOVED.addresses().get(0));
    }

    @Test
    void hostIsForgottenAfterItHasLeftItsLastGroupAndStillLearnsOfThat() throws IOException {
        hosts.crash(3);
        hosts.done(hosts.node(2, 1).membership().remove(3));
        hosts.cluster.loops.runFor(Duration.ofMinutes(1));
        assertThat(dialed()).isNotEmpty();

        hosts.done(hosts.node(2, 2).membership().remove(3));
        hosts.pause();
        assertThat(dialed()).isEmpty();

        hosts.open(3);
        hosts.startStored(3);
        hosts.pause();
        assertThat(dialed()).isEqualTo(Hosts.member(3).addresses());
        assertThat(hosts.removals).containsExactlyInAnyOrder(List.of(3L, 1L), List.of(3L, 2L));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void formerMembersTellAHostOnlyOfARealRemoval(boolean isRemoved) throws IOException {
        hosts.crash(3);
        if (isRemoved) {
            hosts.done(hosts.node(2, 1).membership().remove(3));
        }
        for (long from = 1; from <= 2; from++) {
            hosts.start(from + 3, Hosts.config(1, GroupStart.JOIN, 2, from + 3));
            hosts.done(
                    hosts.node(2, 1).membership().move(from, Hosts.member(from + 3), Cluster.LONG));
            hosts.destroy(1, from);
            hosts.pause();
            restart(from);
            hosts.startStored(from);
        }
        hosts.crash(4);
        hosts.crash(5);

        hosts.open(3);
        hosts.startStored(3);
        hosts.cluster.loops.runFor(Cluster.LONG);

        assertThat(hosts.removals.contains(List.of(3L, 1L))).isEqualTo(isRemoved);
    }

    /* An update is still under way when its member restarts at yet another address. */
    @Test
    void memberIsFoundAtItsConfiguredAddressAfterALateUpdate() throws IOException {
        restart(3);
        hosts.start(3, config(1, MOVED_AGAIN));
        hosts.pause();
        update(1, MOVED);

        hosts.cluster.hub.cut(1, 3);
        hosts.pause();

        assertThat(dialed()).contains(MOVED_AGAIN.addresses().get(0));
    }

    private static GroupConfig config(long group, Member third) {
        return Hosts.options(GroupConfig.builder(group, GroupStart.NEW,
                List.of(Hosts.member(1), Hosts.member(2), third)));
    }

    private void update(long group, Member member) {
        hosts.done(hosts.node(2, group).membership().update(member, Bytes.EMPTY));
        hosts.pause();
    }

    private void restart(long id) throws IOException {
        hosts.crash(id);
        hosts.open(id);
    }

    /** Where host 1 looks for host 3. */
    private List<HostPort> dialed() {
        return hosts.cluster.peers(1).addresses.getOrDefault(3L, List.of());
    }

    private void assertKnown(Member third) {
        assertThat(dialed()).isEqualTo(third.addresses());
        assertThat(hosts.node(1, 1).members()).contains(third);
    }
}
