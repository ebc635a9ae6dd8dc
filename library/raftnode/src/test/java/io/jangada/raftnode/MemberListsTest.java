// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.model.Message;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member's configuration names other members than the leader's. */
class MemberListsTest {
    private final Hosts hosts = new ThreeVoters().hosts;
    private final Cluster cluster = hosts.cluster;

    MemberListsTest() throws IOException {
        cluster.waivesFounders = true;
    }

    @Test
    void repairedMemberTakesItsMembersFromTheLeader() throws IOException {
        hosts.wipe(1);
        hosts.start(1, Hosts.config(1, GroupStart.NEW, 1, 2, 4));

        hosts.awaitVote(1, 1);

        assertThat(hosts.node(1, 1).status().confState().voters()).containsExactly(1L, 2L, 3L);
    }

    @Test
    void lateFounderWithAnotherListTakesTheLeaders() throws IOException {
        hosts.start(2, Hosts.config(2, GroupStart.NEW, 1, 2, 3));
        hosts.start(3, Hosts.config(2, GroupStart.NEW, 1, 2, 3));
        hosts.write(2, 2, "early");

        hosts.start(1, Hosts.config(2, GroupStart.NEW, 1, 2, 4));

        hosts.awaitVote(1, 2);
        hosts.awaitLines(1, 2, "early");
        assertThat(hosts.node(1, 2).status().confState().voters()).containsExactly(1L, 2L, 3L);
    }

    /** The others answer member 1 without the group, or in an earlier generation of it. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void earlyAnswerConfirmsNoList(long group) throws IOException {
        hosts.destroy(group, 1);
        hosts.start(1, Hosts.config(group, GroupStart.NEW, 1, 2, 4));
        hosts.pause();
        cluster.loses = parcel -> parcel.from() == 1 || parcel.to() == 1;
        hosts.destroy(group, 2, 3);
        hosts.start(2, Hosts.config(group, GroupStart.NEW, 1, 2, 3));
        hosts.start(3, Hosts.config(group, GroupStart.NEW, 1, 2, 3));
        hosts.lead(2, group);
        hosts.write(2, group, "new");
        cluster.loses = _ -> false;

        hosts.pause();
        hosts.awaitLines(1, group, "new");
        assertThat(hosts.node(1, group).status().confState().voters()).containsExactly(1L, 2L, 3L);
    }

    /** Only the later founder sees the other list, and either one may campaign. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void foundersWithDifferentListsElectNobody(long candidate) throws IOException {
        cluster.loses = parcel -> parcel.from() != candidate
                && parcel.message().filter(Message.PreVoteRequest.class::isInstance).isPresent();
        hosts.start(1, Hosts.config(2, GroupStart.NEW, 1, 2, 4));
        hosts.pause();
        hosts.start(2, Hosts.config(2, GroupStart.NEW, 1, 2, 3));
        hosts.pause();

        assertThat(hosts.node(candidate, 2).status().last().index()).isOne();
        assertThat(hosts.node(2, 2).details().problems().get(0).explanation())
                .contains("[1, 2, 3]", "[1, 2, 4]", "generation argument 1");

        hosts.destroy(2, 1, 2);
        for (long id : List.of(1L, 2L)) {
            assertThat(hosts.host(id).create(Hosts.config(2, GroupStart.NEW, 1, 2, 3), 1)).isTrue();
            hosts.startStored(id);
        }
        hosts.write(1, 2, "retried");
    }

    /** Members 4 and 5 could list 3, 4 and 5, and elect a second leader. */
    @Test
    void foundersWaitWhileAVoterRunsWithAnotherList() throws IOException {
        hosts.start(3, Hosts.config(2, GroupStart.NEW, 1, 2, 3, 4, 5));
        hosts.start(1, Hosts.config(2, GroupStart.NEW, 1, 2, 3));
        hosts.start(2, Hosts.config(2, GroupStart.NEW, 1, 2, 3));
        cluster.loops.runFor(Cluster.LONG);
        assertThat(hosts.node(1, 2).status().leader()).isZero();
        assertThat(hosts.node(1, 2).details().problems().getFirst().explanation())
                .contains("[1, 2, 3]", "[1, 2, 3, 4, 5]");

        hosts.destroy(2, 3);
        hosts.start(3, Hosts.config(2, GroupStart.JOIN, 1, 2, 3));

        hosts.write(1, 2, "first");
        hosts.awaitLines(3, 2, "first");
    }

    @Test
    void founderWithAnotherListHelpsToElectAMemberThatHasCommitted() throws IOException {
        hosts.start(1, Hosts.config(2, GroupStart.NEW, 1, 2, 4));
        hosts.start(2, Hosts.config(2, GroupStart.NEW, 1, 2, 3));
        hosts.pause();
        hosts.crash(1);
        hosts.start(3, Hosts.config(2, GroupStart.NEW, 1, 2, 3));
        hosts.write(2, 2, "committed");
        hosts.crash(3);
        hosts.pause();

        hosts.open(1);
        hosts.startStored(1);

        hosts.awaitLines(1, 2, "committed");
    }

    /** Member 4 has the same wrong list, and gets no entry. The true founders first fail to elect anybody in that term. */
    @Test
    void founderThatHasLedWithAnotherListTakesTheNextLeaders() throws IOException {
        cluster.loses = parcel -> parcel.message()
                .filter(message -> message instanceof Message.AppendRequest
                        || (parcel.from() == 4 && message instanceof Message.PreVoteRequest))
                .isPresent();
        hosts.open(4);
        hosts.start(1, Hosts.config(2, GroupStart.NEW, 1, 2, 4));
        hosts.start(4, Hosts.config(2, GroupStart.NEW, 1, 2, 4));
        cluster.await(() -> hosts.node(1, 2).status().last().index() > 1, "its own entry");
        hosts.crash(4);
        cluster.loses = parcel -> parcel.from() == 1 || parcel.to() == 1 || parcel.message()
                .filter(message -> message instanceof Message.VoteRequest
                        && message.term() <= hosts.node(1, 2).status().term())
                .isPresent();
        hosts.start(2, Hosts.config(2, GroupStart.NEW, 1, 2, 3));
        hosts.start(3, Hosts.config(2, GroupStart.NEW, 1, 2, 3));
        hosts.lead(2, 2);
        hosts.write(2, 2, "true");
        cluster.loses = _ -> false;
        hosts.pause();

        hosts.awaitLines(1, 2, "true");
        assertThat(hosts.node(1, 2).status().confState().voters()).containsExactly(1L, 2L, 3L);
    }

    /** A needless snapshot would halt the group while its leader's state machine stalls. */
    @Test
    void memberOfAnEarlierGenerationCausesNoSnapshot() throws IOException {
        hosts.destroy(1, 1, 2);

        try (LogLines log = new LogLines()) {
            hosts.start(1, ThreeVoters.CONFIG);
            hosts.pause();
            cluster.loses = parcel -> parcel.from() == 1
                    && parcel.message().filter(Message.PreVoteRequest.class::isInstance)
                            .isPresent();
            hosts.start(2, ThreeVoters.CONFIG);
            hosts.pause();
            hosts.write(1, 1, "new");
            hosts.awaitLines(2, 1, "new");

            assertThat(log.beginningWith("sending snapshot")).isEmpty();
        }
    }

    /** The leader has no command yet, so its snapshot has no entries. */
    @ParameterizedTest
    @ValueSource(longs = {2, 5})
    void founderWithAnotherListStopsAndCanJoin(long peer) throws IOException {
        hosts.start(2, Hosts.config(2, GroupStart.NEW, 1, 2, 3));
        hosts.start(3, Hosts.config(2, GroupStart.NEW, 1, 2, 3));
        hosts.pause();
        hosts.start(1, Hosts.config(2, GroupStart.NEW, 1, peer, 6)); // With 5, no majority of its list answers.
        hosts.pause();
        assertThat(hosts.node(1, 2).details().problems().get(0).explanation())
                .contains("[1, 2, 3]", "[1, " + peer + ", 6]", "GroupStart.JOIN");

        hosts.destroy(2, 1);
        hosts.start(1, Hosts.config(2, GroupStart.JOIN, 1, 2));

        hosts.awaitVote(1, 2);
    }

    /** The member has acknowledged the beginning of the log, and then restarts with a reason to doubt its members. */
    @Test
    void leaderSendsASnapshotToAMemberThatHasAcknowledgedOnlyTheBeginning() throws IOException {
        cluster.loses = parcel -> parcel.to() == 1
                && parcel.message().orElse(null) instanceof Message.AppendRequest;
        GroupConfig second = Hosts.config(2, GroupStart.NEW, 1, 2, 3);
        hosts.start(2, second);
        hosts.start(3, second);
        long term = hosts.lead(2, 2).status().term();
        hosts.start(1, second);
        hosts.pause();
        hosts.host(1).network().send(2, new Message.AppendResponse(1, 2, term, 1));
        hosts.done(hosts.node(2, 2).membership().addLearner(Hosts.member(4)));
        hosts.write(2, 2, "later");
        hosts.stop(1, 2);
        hosts.start(1, second);

        cluster.loses = _ -> false;

        hosts.awaitLines(1, 2, "later");
    }
}
