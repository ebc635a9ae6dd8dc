// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static io.jangada.raftnode.Hosts.WHILE;
import static io.jangada.raftnode.Hosts.member;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.peers.AddressFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An address that works stays, on a network that locates members. Group 1 runs on the hosts 1 to 3, and group 2 on 1, 2 and 4. */
@Tag("slow")
class MistypedAddressesTest {
    private static final Member OTHER = Member.of(4, "other:4");

    private final Hosts hosts = new Hosts(0);
    private final Set<Member> listening = new HashSet<>();

    MistypedAddressesTest() throws IOException {
        for (long id = 1; id <= 4; id++) {
            open(member(id));
        }
        hosts.begin(1, 1, 2, 3);
        hosts.begin(2, 1, 2, 4);
        hosts.lead(1, 1);
        hosts.lead(1, 2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void additionsWithAWrongAddressAreRefused(boolean isDown) {
        if (isDown) {
            crash(4);
        }
        Membership calls = hosts.node(2, 1).membership();

        for (Member wrong : List.of(OTHER, new Member(4, member(3).addresses()))) {
            assertRefused(calls.addLearner(wrong), wrong);
            assertRefused(calls.addVoter(wrong, WHILE), wrong);
            assertRefused(calls.move(3, wrong, WHILE), wrong);
            assertRefused(calls.replace(3, wrong, WHILE), wrong);
        }

        assertThat(hosts.node(1, 1).members()).hasSize(3);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 4})
    void updateOfARunningMemberNeedsAnAddressThatAnswers(long caller) {
        Membership calls = hosts.node(caller, 2).membership();
        assertRefused(calls.update(OTHER, Bytes.EMPTY), OTHER);
        listening.add(OTHER);

        hosts.done(calls.update(OTHER, Bytes.EMPTY));

        assertThat(hosts.node(caller, 2).members()).contains(OTHER);
        assertAllHave(OTHER);
        assertThat(hosts.cluster.peers(2).addresses).containsEntry(4L, OTHER.addresses());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void announcedAddressCountsOnlyIfTheMemberReturnsThere(boolean moves) throws IOException {
        crash(4);
        hosts.done(hosts.node(1, 2).membership().update(OTHER, Bytes.EMPTY));
        hosts.pause();
        restart(1);
        assertThat(hosts.node(1, 2).members()).contains(member(4));
        assertThat(hosts.cluster.peers(1).addresses.get(4L)).containsAll(member(4).addresses())
                .containsAll(OTHER.addresses());

        open(moves ? OTHER : member(4));
        hosts.startStored(4);

        assertAllHave(moves ? OTHER : member(4));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 4})
    void configurationOfAnotherGroupReplacesNothing(long host) throws IOException {
        try (LogLines lines = new LogLines()) {
            hosts.start(host, joining(3, member(1), OTHER));
            assertAllHave(member(4));
            assertThat(lines.beginningWith(
                    "member 4 responds at 127.0.0.1:4, not at its configured address [other:4]"))
                    .hasSize(1);
        }
        restart(host);

        assertThat(hosts.node(host, 2).members()).contains(member(4));
        assertThat(AddressFile.ofHost(hosts.cluster.disk(host), Path.of("/member/peers")).read())
                .as("earlier releases use the last row").endsWith(member(4));
    }

    @Test
    void fourReplacedAddressesOfAMemberThatHasNeverAnsweredAreTried() throws IOException {
        for (int port = 1; port <= 6; port++) {
            hosts.start(1, joining(10 + port, member(1), Member.of(5, "fifth:" + port)));
        }
        hosts.pause();

        assertThat(hosts.cluster.peers(1).addresses.get(5L)).extracting(address -> address.port())
                .containsExactly(6, 5, 4, 3, 2);
    }

    @Test
    void repeatedCallCorrectsTheAddressOfAMemberThatHasNotStarted() {
        Membership calls = hosts.node(1, 1).membership();
        Member second = Member.of(5, "second:5");
        hosts.done(calls.addLearner(Member.of(5, "first:5")));

        assertThat(refusal(calls.addVoter(second, WHILE)).explanation())
                .contains("within 5000 ms at the address [second:5]");
        assertThat(hosts.node(2, 1).members()).contains(second);
        hosts.done(calls.addLearner(member(5)));
        assertThat(hosts.node(1, 1).members()).contains(member(5));
        assertThat(refusal(calls.addLearner(member(5))).reason())
                .isEqualTo(ChangeRefusal.ALREADY_THERE);
        assertThat(refusal(calls.addVoter(Member.of(2, "new:2"), WHILE)).explanation())
                .contains("127.0.0.1:2", "new:2", "update");
    }

    @Test
    void memberThatCatchesUpAtAnotherAddressGetsNoVoteBeforeTheCorrection() throws IOException {
        Membership calls = hosts.node(1, 1).membership();
        Member wrong = Member.of(5, "wrong:5");
        CompletableFuture<ChangeResult> added = calls.addVoter(wrong, Cluster.LONG);
        hosts.pause();
        open(member(5));
        hosts.start(5, joining(1, member(1), member(2), member(3), member(5)));

        assertRefused(added, wrong);
        hosts.done(calls.addVoter(member(5), WHILE));
    }

    @Test
    void networkThatNoLongerLocatesMembersUsesTheNewestAddress() {
        listening.clear();

        hosts.done(hosts.node(1, 2).membership().update(OTHER, Bytes.EMPTY));

        assertAllHave(OTHER);
    }

    private static GroupConfig joining(long group, Member... members) {
        return Hosts.options(GroupConfig.builder(group, GroupStart.JOIN, List.of(members)));
    }

    private void open(Member at) throws IOException {
        listening.add(at);
        hosts.open(at.id());
        hosts.cluster.peers(at.id()).answers = (id, address) -> listening
                .contains(new Member(id, List.of(address)));
    }

    private void crash(long id) {
        hosts.crash(id);
        listening.remove(member(id));
    }

    private void restart(long id) throws IOException {
        crash(id);
        open(member(id));
        hosts.startStored(id);
    }

    private void assertAllHave(Member fourth) {
        hosts.pause();
        for (long id : List.of(1L, 2L, 4L)) {
            assertThat(hosts.node(id, 2).members()).as("host %d", id).contains(fourth);
        }
    }

    private ChangeResult.Refused refusal(CompletableFuture<ChangeResult> call) {
        return (ChangeResult.Refused) hosts.cluster.result(call);
    }

    private void assertRefused(CompletableFuture<ChangeResult> call, Member given) {
        assertThat(refusal(call).reason()).isEqualTo(ChangeRefusal.UNKNOWN_MEMBER);
        assertThat(refusal(call).explanation()).contains("127.0.0.1:" + given.id(),
                given.addresses().toString(), "correct the address");
    }
}
