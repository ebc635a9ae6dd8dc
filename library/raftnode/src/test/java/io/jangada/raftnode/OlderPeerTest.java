// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.protocol.internal.PeerMessage;
import io.jangada.raftnode.protocol.internal.PeerMessage.Introduction;
import io.jangada.raftnode.wire.internal.FieldWriter;
import io.jangada.raftnode.wire.internal.ProtocolVersion;
import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** One of {@link ThreeVoters} introduces itself as another release. Member 2 leads at first. */
class OlderPeerTest {
    /** The fields after the version, of a member that was never repaired: two flags, no log ID, and one history ID. */
    private static final int TAIL_BYTES = 2 + 2 * Integer.BYTES + 2 * Long.BYTES + 1;

    private static final String ADVICE = "upgrade the cluster through 0.7.0, or stop all members and upgrade them together";

    private final ThreeVoters voters = new ThreeVoters();
    private final Hosts hosts = voters.hosts;
    private final Cluster cluster = hosts.cluster;

    /** How an older introduction ends. */
    enum Older {
        WITHOUT_VERSION, WITH_VERSION_6
    }

    OlderPeerTest() throws IOException {}

    @ParameterizedTest
    @EnumSource
    void olderPeerIsNamedOnceWithAdvice(Older release) {
        try (LogLines log = new LogLines()) {
            showOlder(3, release);

            assertThat(log.beginningWith("refusing a peer")).as("a line of each other member")
                    .hasSize(2).containsOnly(
                            "refusing a peer that runs a release older than 0.7.0 peer=3 hint=\""
                                    + ADVICE + "\"");
        }
        assertThat(hosts.node(2, 1).details().problems()).singleElement()
                .returns(GroupProblem.OLDER_PEER, GroupProblem::kind)
                .extracting(GroupProblem::explanation).asString().contains("members 3,", ADVICE);
    }

    @Test
    void olderPeerMakesNoQuorumUntilItIsUpgraded() {
        showOlder(3, Older.WITH_VERSION_6);
        hosts.crash(1);

        assertThat(cluster.result(hosts.node(2, 1).propose(Journal.line("unacknowledged"))))
                .isNotInstanceOf(ProposalResult.Applied.class);
        hosts.pause();
        assertThat(hosts.node(2, 1).status().leader()).isZero();
        assertThat(hosts.node(3, 1).status().isLeader()).isFalse();

        try (LogLines log = new LogLines()) {
            show(3, note -> note);
            assertThat(log.beginningWith("accepting a peer"))
                    .containsExactly("accepting a peer that was upgraded peer=3");
        }
        hosts.write(2, 1, "acknowledged");
        assertThat(hosts.node(2, 1).details().problems()).isEmpty();
    }

    @Test
    void olderPeerProvesNoLoss() throws IOException {
        MemoryDisk copy = cluster.disk(1).afterCrash();
        voters.writeMany();
        showOlder(3, Older.WITH_VERSION_6);
        hosts.crash(2);

        voters.restartOn(1, copy);
        hosts.pause();

        assertThat(hosts.node(1, 1).status().votes()).isFalse();
        assertThat(hosts.node(1, 1).details().problems()).extracting(GroupProblem::kind)
                .containsExactly(GroupProblem.NO_LEADER, GroupProblem.OLDER_PEER);
    }

    /* The other two are a majority, but only the older peer knows that they had data. */
    @Test
    void majorityWithoutItsDisksWaitsForTheOlderPeer() throws IOException {
        hosts.cluster.waivesFounders = true;
        voters.writeMany();
        showOlder(3, Older.WITH_VERSION_6);
        hosts.crash(1);
        hosts.crash(2);

        voters.restartOn(1, new MemoryDisk());
        voters.restartOn(2, new MemoryDisk());
        hosts.pause();
        assertThat(hosts.node(1, 1).status().votes()).isFalse();
        assertThat(hosts.node(2, 1).status().votes()).isFalse();

        hosts.crash(3); // For its upgrade.
        hosts.pause();
        assertThat(hosts.node(1, 1).status().votes()).isFalse();
        assertThat(hosts.node(2, 1).status().votes()).isFalse();
        assertThat(hosts.node(1, 1).details().problems()).extracting(GroupProblem::explanation)
                .anyMatch(text -> text.endsWith("stop them and restart this member"));
    }

    @Test
    void memberThatStartsBesideAnOlderVoterVotesOnceThatIsUpgraded() throws IOException {
        showOlder(3, Older.WITHOUT_VERSION);

        voters.restartOn(1, cluster.disk(1));
        hosts.pause();
        assertThat(hosts.node(1, 1).status().votes()).isFalse();

        show(3, note -> note);
        hosts.awaitVote(1, 1);
    }

    /* A member that founded the group alone keeps that member list in its flags. */
    @Test
    void onlyVoterStopsIfAnOlderPeerKnowsItsLostDisk() throws IOException {
        voters.writeMany();
        showOlder(2, Older.WITH_VERSION_6);
        showOlder(3, Older.WITHOUT_VERSION);

        hosts.wipe(1);
        hosts.start(1, Hosts.config(1, GroupStart.NEW, 1));
        hosts.pause();

        assertThat(cluster.result(hosts.node(1, 1).propose(Journal.line("of a split brain"))))
                .isInstanceOf(ProposalResult.Refused.class);
        assertThat(hosts.node(1, 1).details().problems()).extracting(GroupProblem::kind)
                .contains(GroupProblem.LOST_DATA, GroupProblem.OLDER_PEER);
    }

    @Test
    void answerGivesNoRightToVoteBeforeTheIntroduction() throws IOException {
        hosts.crash(2);
        cluster.peers(3).losesNote = _ -> true; // Replies still arrive.

        voters.restartOn(1, cluster.disk(1));
        hosts.pause();

        assertThat(hosts.node(1, 1).running().reported().votingRight().hasAnswerOf(3)).isTrue();
        assertThat(hosts.node(1, 1).status().votes()).isFalse();
        cluster.peers(3).losesNote = _ -> false;
        hosts.awaitVote(1, 1);
    }

    @Test
    void leaderIsIgnoredBeforeItsIntroduction() throws IOException {
        voters.writeMany();
        cluster.peers(2).losesNote = _ -> true;
        hosts.open(4);
        hosts.start(4, Hosts.config(1, GroupStart.JOIN, 1, 2, 3, 4));

        hosts.done(hosts.node(2, 1).membership().addLearner(Hosts.member(4)));
        hosts.pause();

        assertThat(hosts.node(4, 1).status().leader()).isZero();
        assertThat(hosts.journal(4, 1).lines()).isEmpty();
        cluster.peers(2).losesNote = _ -> false;
        hosts.pause();
        assertThat(hosts.journal(4, 1).lines()).isEqualTo(hosts.journal(2, 1).lines());
    }

    @Test
    void recoveryWaitsWhileAnOlderPeerRuns() {
        showOlder(3, Older.WITH_VERSION_6);
        hosts.crash(1);

        assertThatThrownBy(() -> cluster.result(hosts.node(2, 1).planRecovery()))
                .hasMessageContainingAll("members [3] may have the group's data", ADVICE);

        hosts.crash(3);
        hosts.pause();
        assertThat(cluster.result(hosts.node(2, 1).planRecovery()).missing())
                .containsExactly(1L, 3L);
    }

    @Test
    void newerPeerWithUnknownFieldsVotes() throws IOException {
        int version = ProtocolVersion.CURRENT + 1;
        Bytes tail = Bytes.utf8("the fields of a later release");
        show(3, introduction -> withoutVersion(introduction)
                .concat(new FieldWriter().int32(version).toBytes())
                .concat(introduction.slice(introduction.size() - TAIL_BYTES, introduction.size()))
                .concat(tail));
        hosts.crash(2);

        voters.restartOn(1, cluster.disk(1));

        hosts.awaitVote(1, 1);
        hosts.write(1, 1, "with the newer peer");
        assertThat(hosts.node(1, 1).running().host().knownPeers().introduction(3)).isNotNull()
                .returns(version, Introduction::protocolVersion);
    }

    private void showOlder(long id, Older release) {
        show(id, introduction -> switch (release) {
            case WITHOUT_VERSION -> withoutVersion(introduction);
            case WITH_VERSION_6 ->
                withoutVersion(introduction).concat(new FieldWriter().int32(6).toBytes());
        });
    }

    private void show(long id, UnaryOperator<Bytes> change) {
        cluster.peers(id).changesNote = note -> PeerMessage.decode(note)
                .orElseThrow() instanceof Introduction ? change.apply(note) : note;
        hosts.pause();
    }

    private static Bytes withoutVersion(Bytes introduction) {
        return introduction.slice(0, introduction.size() - TAIL_BYTES - Integer.BYTES);
    }
}
