// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.Message;
import java.util.Comparator;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Member 1 leads, and the others hear that its process has ended. */
class SuccessionTest {
    private static RaftConfig.Builder usual(RaftConfig.Builder options) {
        return options.preVote(true).checkQuorum(true);
    }

    private static TestNetwork led(int size, UnaryOperator<RaftConfig.Builder> options) {
        TestNetwork network = TestNetwork.of(size, builder -> options.apply(usual(builder)));
        network.campaign(1);
        assertThat(network.raft(1).roleName()).isEqualTo(RoleName.LEADER);
        return network;
    }

    private static TestNetwork led(int size) {
        return led(size, options -> options);
    }

    /** Tells {@code members} at the same moment. */
    private static void gone(TestNetwork network, long... members) {
        for (long id : members) {
            network.raft(id).succession().gone(1, Long::compare);
        }
        network.pump();
    }

    private static void assertLeads(TestNetwork network, long id, long term) {
        assertThat(network.raft(id).roleName()).isEqualTo(RoleName.LEADER);
        assertThat(network.raft(id).term()).isEqualTo(term);
    }

    @Test
    void membersThatHearItTogetherDoNotSplitTheirVotes() {
        TestNetwork network = led(3).silence(1);

        gone(network, 2, 3);

        assertLeads(network, 2, 2);
    }

    @Test
    void fourMembersThatHearItTogetherDoNotSplitTheirVotes() {
        TestNetwork network = led(5).silence(1);

        gone(network, 5, 4, 3, 2);

        assertLeads(network, 2, 2);
    }

    @ParameterizedTest
    @ValueSource(longs = {2, 3})
    void sameSuccessorWinsWhicheverMemberNoticesFirst(long first) {
        TestNetwork network = led(3).silence(1);

        gone(network, first);
        assertThat(network.raft(first).term()).isOne();
        gone(network, 5 - first);

        assertLeads(network, 2, 2);
    }

    @ParameterizedTest
    @ValueSource(longs = {2, 3})
    void theLongerLogGoesFirst(long first) {
        TestNetwork network = led(3);
        network.cut(1, 2);
        network.propose(1, "only on 1 and 3");
        network.silence(1);

        gone(network, first);
        gone(network, 5 - first);

        assertLeads(network, 3, 2);
    }

    @Test
    void theApplicationOrdersMembersWithEqualLogs() {
        TestNetwork network = led(3).silence(1);

        network.raft(2).succession().gone(1, Comparator.reverseOrder());
        network.raft(3).succession().gone(1, Comparator.reverseOrder());
        network.pump();

        assertLeads(network, 3, 2);
    }

    @Test
    void aMemberWithACampaignDelayOnlyVotes() {
        TestNetwork network = TestNetwork.of(TestNode.of(1, SuccessionTest::usual, 1, 2, 3),
                TestNode.of(2, options -> usual(options).campaignDelayTicks(10), 1, 2, 3),
                TestNode.of(3, SuccessionTest::usual, 1, 2, 3));
        network.campaign(1);
        network.silence(1);

        gone(network, 3);
        gone(network, 2);
        network.tick(3, 1);

        assertLeads(network, 3, 2);
    }

    @Test
    void aMinorityDoesNotDeposeTheLeader() {
        TestNetwork network = led(5);

        for (int flap = 0; flap < 30; flap++) {
            long one = 2L + flap % 3;
            gone(network, one, one + 1);
            network.tick(1, 1);
            assertThat(network.raft(one).leader()).isOne();
        }

        assertLeads(network, 1, 1);
    }

    @Test
    void theEndOfAFollowerChangesNothing() {
        TestNetwork network = led(3);

        network.raft(1).succession().gone(3, Long::compare);
        network.raft(2).succession().gone(3, Long::compare);

        assertThat(network.raft(2).leader()).isOne();
        assertLeads(network, 1, 1);
    }

    @Test
    void aCandidateThatCannotWinHoldsUpItsRivalForOneTimeoutOnly() {
        TestNetwork network = led(3).silence(1);
        network.suppress(message -> message instanceof Message.PreVoteRequest
                && message.from() == 2);
        gone(network, 2, 3);
        assertThat(network.raft(3).term()).isOne();

        network.tick(2, 20);
        network.tick(3, 20);

        assertLeads(network, 3, 2);
    }

    /** Members 2 and 3 do not hear each other, and each gets one of the two other votes. */
    private static TestNetwork split() {
        TestNetwork network = led(5).silence(1);
        network.suppress(message -> message instanceof Message.PreVoteRequest
                ? message.from() > 3 || message.to() < 4
                : message instanceof Message.VoteRequest && message.to() != message.from() + 2);
        gone(network, 2, 3, 4, 5);
        assertThat(List.of(network.raft(2), network.raft(3)))
                .allMatch(raft -> raft.roleName() == RoleName.CANDIDATE && raft.term() == 2);
        network.heal();
        return network.silence(1);
    }

    private static void refuse(TestNetwork network, long voter, long candidate) {
        network.step(new Message.VoteResponse(voter, candidate, 2, false, EntryId.ZERO));
    }

    @Test
    void aCandidateCampaignsAgainTwoTicksAfterTheLastVote() {
        TestNetwork network = split();
        refuse(network, 3, 2);
        network.tick(2, 1);
        refuse(network, 5, 2);

        network.tick(2, 1);
        assertThat(network.raft(2).term()).isEqualTo(2);
        network.tick(2, 1);

        assertLeads(network, 2, 3);
    }

    @Test
    void onlyTheRivalThatGoesFirstCampaignsAgain() {
        TestNetwork network = split();
        EntryId last = network.raft(2).log().last();
        network.step(new Message.VoteRequest(2, 3, 2, last, false, EntryId.ZERO));
        network.step(new Message.VoteRequest(3, 2, 2, last, false, EntryId.ZERO));

        network.tick(3, 2);
        assertThat(network.raft(3).term()).isEqualTo(2);
        network.tick(2, 2);

        assertLeads(network, 2, 3);
    }

    @Test
    void aCandidateWaitsForTheAnswersOfAMajority() {
        TestNetwork network = split();

        network.tick(2, 5);

        assertThat(network.raft(2).roleName()).isEqualTo(RoleName.CANDIDATE);
        assertThat(network.raft(2).term()).isEqualTo(2);
    }

    @Test
    void aCandidateThatHearsTheWinnerDoesNotCampaignAgain() {
        TestNetwork network = split();
        refuse(network, 3, 2);
        network.step(new Message.Heartbeat(3, 2, 2, 0, 0));

        network.tick(2, 5);

        assertThat(network.raft(2).leader()).isEqualTo(3);
    }

    static List<UnaryOperator<RaftConfig.Builder>> unsafeOptions() {
        return List.of(options -> options.readOnly(ReadOnlyMode.LEASE),
                options -> options.preVote(false), options -> options.checkQuorum(false));
    }

    @ParameterizedTest
    @MethodSource("unsafeOptions")
    void membersKeepTheirLeaderWhereAWrongReportWouldDoHarm(
            UnaryOperator<RaftConfig.Builder> options) {
        TestNetwork network = led(3, options);

        gone(network, 2, 3);

        assertLeads(network, 1, 1);
        assertThat(network.raft(2).leader()).isOne();
        assertThat(network.raft(3).leader()).isOne();
    }
}
