// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.EntryType;
import io.jangada.raft.model.HardState;
import io.jangada.raft.model.Message;
import io.jangada.raft.tracker.ProgressState;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Replication and flow control. */
final class ReplicationTest {

    @Test
    void probedPeerGetsOneAppendAtATime() {
        TestNode leader = TestNode.of(1, 1, 2).leader();
        for (int i = 0; i < 3; i++) {
            leader.propose("x");
        }
        assertThat(leader.messages(Message.AppendRequest.class)).isEmpty();
        leader.raft.step(new Message.HeartbeatResponse(2, 1, 1, 0));
        assertThat(leader.messages(Message.AppendRequest.class)).hasSize(1);
    }

    @Test
    void aLargeProbeGoesWithoutItsEntriesUntilThePeerAcceptsIt() {
        TestNode leader = TestNode.of(1, 1, 2).leader();
        leader.propose("x".repeat(100_000));
        for (int i = 0; i < 3; i++) {
            leader.raft.step(new Message.HeartbeatResponse(2, 1, 1, 0));
            assertThat(leader.messages(Message.AppendRequest.class)).singleElement()
                    .satisfies(probe -> assertThat(probe.entries()).isEmpty());
        }

        leader.raft.step(new Message.AppendResponse(2, 1, 1, 0));

        assertThat(leader.messages(Message.AppendRequest.class)).singleElement()
                .satisfies(append -> assertThat(append.entries()).hasSize(2));
    }

    @Test
    void committedEntriesSurviveAChangeOfLeader() {
        TestNetwork network = TestNetwork.of(3);
        network.campaign(1);
        network.propose(1, "x");
        network.campaign(2);
        network.propose(2, "y");
        for (long id = 1; id <= 3; id++) {
            assertThat(network.node(id).committed()).isEqualTo(4);
            assertThat(network.node(id).logTerms()).containsExactly(1L, 1L, 2L, 2L);
        }
    }

    @Test
    void uncommittedLimitStillAdmitsOneLargeProposalAndEmptyOnes() {
        TestNode leader = TestNode.of(1,
                options -> options.maxUncommittedBytes(1024 * 8).maxInflightMessages(2048), 1, 2, 3)
                .leader();
        for (int i = 0; i < 1024; i++) {
            assertThat(leader.tryPropose("testdata")).isInstanceOf(ProposeOutcome.Appended.class);
        }
        var refused = new ProposeOutcome.Dropped(DropReason.UNCOMMITTED_LIMIT, 1);
        assertThat(leader.tryPropose("testdata")).isEqualTo(refused);
        commitAndApply(leader);
        assertThat(uncommittedBytes(leader)).isZero();

        var many = Collections.nCopies(2048,
                Entry.proposed(EntryType.NORMAL, Bytes.utf8("testdata")));
        assertThat(leader.raft.propose(new Message.Propose(1, 1, many)))
                .isInstanceOf(ProposeOutcome.Appended.class);
        assertThat(leader.tryPropose("testdata")).isEqualTo(refused);
        assertThat(leader.tryPropose("")).isInstanceOf(ProposeOutcome.Appended.class);
        commitAndApply(leader);
        assertThat(uncommittedBytes(leader)).isZero();
    }

    private static void commitAndApply(TestNode leader) {
        leader.messages();
        long last = leader.raft.log().lastIndex();
        leader.raft.step(new Message.AppendResponse(2, 1, 1, last));
        assertThat(leader.committed()).isEqualTo(last);
        leader.applyCommitted();
    }

    private static long uncommittedBytes(TestNode node) {
        return ((Leader) node.raft.role()).proposals().uncommittedBytes();
    }

    @Test
    void learnerReceivesAndCommitsEntries() {
        var members = TestNode.members(List.of(1L), List.of(2L));
        TestNetwork network = TestNetwork.of(TestNode.ofMembers(1, members),
                TestNode.ofMembers(2, members));
        network.campaign(1);
        network.propose(1, "x");
        assertThat(network.node(1).committed()).isEqualTo(2);
        assertThat(network.node(2).committed()).isEqualTo(2);
        assertThat(network.node(1).progress(2).match()).isEqualTo(2);
    }

    @Test
    void singleMemberCommitsByItself() {
        TestNetwork network = TestNetwork.of(1);
        network.campaign(1);
        network.propose(1, "x");
        network.propose(1, "y");
        assertThat(network.node(1).committed()).isEqualTo(3);
    }

    @Test
    void newLeaderCommitsEntriesThatTheOldLeaderCouldNot() {
        TestNetwork network = TestNetwork.of(5);
        network.campaign(1);
        for (long peer = 3; peer <= 5; peer++) {
            network.cut(1, peer);
        }
        network.propose(1, "x");
        network.propose(1, "y");
        assertThat(network.node(1).committed()).isEqualTo(1);
        network.heal();
        network.campaign(2);
        assertThat(network.node(2).committed()).isEqualTo(4);
        assertThat(network.node(1).committed()).isEqualTo(4);
    }

    @ParameterizedTest(name = "{0} nodes, silent {1}: {2}")
    @CsvSource({"3,'',true", "3,3,true", "3,2 3,false", "4,2 3,false", "5,2 3,true"})
    void proposalCommitsOnlyIfAMajorityIsReachable(int size, String silent, boolean succeeds) {
        TestNetwork network = TestNetwork.of(size);
        Set<Long> silenced = new TreeSet<>();
        for (String id : silent.isEmpty() ? new String[0] : silent.split(" ", -1)) {
            silenced.add(Long.parseLong(id));
            network.silence(Long.parseLong(id));
        }
        network.campaign(1);
        assertThat(network.tryPropose(1, "x") instanceof ProposeOutcome.Appended)
                .isEqualTo(succeeds);
        for (long id = 1; id <= size; id++) {
            if (!silenced.contains(id)) {
                assertThat(network.node(id).log()).extracting(entry -> entry.data().toUtf8())
                        .isEqualTo(succeeds ? List.of("", "x") : List.of());
                assertThat(network.node(id).committed()).isEqualTo(succeeds ? 2 : 0);
            }
        }
        assertThat(network.raft(1).term()).isEqualTo(1);
    }

    @ParameterizedTest(name = "matches {0}, log {1}, term {2}: {3}")
    @CsvSource({"1,1,1,1", "1,1,2,0", "2,1 2,2,2", "1,2,2,1",
        "2 1 1,1 2,1,1", "2 1 1,1 1,2,0", "2 1 2,1 2,2,2", "2 1 2,1 1,2,0",
        "2 1 1 1,1 2,1,1", "2 1 1 1,1 1,2,0", "2 1 1 2,1 2,1,1", "2 1 1 2,1 1,2,0",
        "2 1 2 2,1 2,2,2", "2 1 2 2,1 1,2,0"})
    void majorityCommitsOnlyEntriesOfTheCurrentTerm(String matches, String log, long term,
            long committed) {
        long[] match = numbers(matches);
        TestNode leader = TestNode.withLog(1, new HardState(term - 1, 0, 0), numbers(log),
                LongStream.rangeClosed(1, match.length).toArray());
        leader.raft.becomeCandidate();
        leader.raft.becomeLeader();
        assertThat(leader.progress(1).match()).isEqualTo(match[0]);
        for (int i = 1; i < match.length; i++) {
            leader.progress(i + 1L).maybeUpdate(match[i]);
        }
        boolean moved = ((Leader) leader.raft.role()).maybeCommit();
        assertThat(leader.committed()).isEqualTo(committed);
        assertThat(moved).isEqualTo(committed > 0);
    }

    private static long[] numbers(String text) {
        return Stream.of(text.split(" ")).mapToLong(Long::parseLong).toArray();
    }

    @Test
    void followerForwardsAProposalToTheLeader() {
        TestNetwork network = TestNetwork.of(3).silence(3);
        network.campaign(1);
        assertThat(network.tryPropose(2, "x")).isEqualTo(new ProposeOutcome.Forwarded(1));
        assertThat(network.node(1).committed()).isEqualTo(2);
        assertThat(network.node(2).logTerms()).containsExactly(1L, 1L);
    }

    @Test
    void heartbeatRaisesTheCommitIndexButNeverLowersIt() {
        TestNode node = TestNode.of(1, 1, 2).follower(1, 2);
        node.raft.step(new Message.AppendRequest(2, 1, 1, EntryId.ZERO,
                TestNode.entries(1, 1, 1, 1), 2));
        node.raft.step(new Message.Heartbeat(2, 1, 1, 3, 0));
        assertThat(node.committed()).isEqualTo(3);
        node.raft.step(new Message.Heartbeat(2, 1, 1, 1, 0));
        assertThat(node.committed()).isEqualTo(3);
        assertThat(node.messages(Message.HeartbeatResponse.class)).hasSize(2);
    }

    @Test
    void fullWindowStopsAppendsUntilOneIsAcknowledged() {
        TestNode leader = TestNode.of(1, 1, 2).leader();
        leader.raft.step(new Message.AppendResponse(2, 1, 1, 1));
        leader.messages();
        for (int i = 0; i < 256; i++) {
            leader.propose("x");
            assertThat(leader.messages(Message.AppendRequest.class)).hasSize(1);
        }
        for (int i = 0; i < 10; i++) {
            leader.propose("x");
            assertThat(leader.messages(Message.AppendRequest.class)).isEmpty();
        }
        leader.raft.step(new Message.AppendResponse(2, 1, 1, 2));
        assertThat(leader.messages(Message.AppendRequest.class)).isNotEmpty();
        var progress = leader.raft.tracker().progress(2).orElseThrow();
        assertThat(progress.state()).isEqualTo(ProgressState.REPLICATE);
        assertThat(progress.inflights().isFull()).isTrue();
    }

    @Test
    void onlyNewAcknowledgementsMoveTheWindow() {
        TestNode leader = TestNode.of(1, 1, 2).leader();
        leader.raft.step(new Message.AppendResponse(2, 1, 1, 1));
        for (int i = 0; i < 256; i++) {
            leader.propose("x");
        }
        leader.messages();
        var progress = leader.raft.tracker().progress(2).orElseThrow();
        assertThat(progress.inflights().isFull()).isTrue();
        for (long index = 2; index < 257; index++) {
            leader.raft.step(new Message.AppendResponse(2, 1, 1, index));
            leader.messages();
            assertThat(progress.inflights().count()).isEqualTo(255);
            leader.propose("x");
            assertThat(leader.messages(Message.AppendRequest.class)).singleElement()
                    .satisfies(append -> assertThat(append.entries()).hasSize(1));
            assertThat(progress.inflights().isFull()).isTrue();
            for (long old = 0; old < index; old++) {
                leader.raft.step(new Message.AppendResponse(2, 1, 1, old));
            }
            assertThat(leader.messages()).isEmpty();
            assertThat(progress.isPaused()).isTrue();
        }
    }

    @Test
    void aPeerWhoseDiskIsFullGetsNothingUntilItHasRoom() {
        TestNode leader = TestNode.of(1, 1, 2, 3).leader();
        leader.messages();
        leader.raft.step(new Message.AppendResponse(2, 1, 1, 1));
        leader.raft.step(new LocalEvent.PeerFull(2, true));
        leader.raft.step(new LocalEvent.PeerFull(9, true)); // Not a member.
        leader.raft.step(new LocalEvent.PeerFull(1, true));
        leader.raft.step(new LocalEvent.PeerFull(1, false));
        leader.messages();
        leader.propose("x");
        leader.raft.step(new Message.HeartbeatResponse(2, 1, 1, 0));
        assertThat(leader.messages(Message.AppendRequest.class)).isEmpty();

        leader.raft.step(new LocalEvent.PeerFull(2, false));
        Message.AppendRequest next = leader.messages(Message.AppendRequest.class).get(0);
        assertThat(next.to()).isEqualTo(2);
        assertThat(next.entries()).hasSize(1);
    }
}
