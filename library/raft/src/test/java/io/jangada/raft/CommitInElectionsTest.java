// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.confchange.ConfChangeCodec;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfChangeType;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.HardState;
import io.jangada.raft.model.Message;
import io.jangada.raft.storage.MemoryStorage;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Members tell each other in elections what is committed, since the leader that committed it may be gone (etcd-io/etcd#12359). */
final class CommitInElectionsTest {
    /** Returns a member with entries 1 to 3 of term 1. Entry 2 makes member 2 a learner. */
    private static TestNode member(long id, ConfState members, long committed) {
        var storage = MemoryStorage.withConfState(members);
        ConfChange change = TestNode.change(ConfChangeType.ADD_LEARNER_NODE, 2);
        storage.append(List.of(TestNode.entries(1, 1).get(0),
                new Entry(1, 2, change.entryType(), ConfChangeCodec.encode(change)),
                TestNode.entries(3, 1).get(0)));
        storage.setHardState(new HardState(1, 0, committed));
        return new TestNode(storage, id, options -> options);
    }

    /** The only other member is a learner by now, and knows it: nobody else could ever vote for this one. */
    @Test
    void aCandidateHearsOfAChangeFromTheOneThatRefuses() {
        TestNode candidate = member(1, TestNode.voters(1, 2), 1).candidate();
        TestNode other = TestNode.withLog(2, new HardState(1, 0, 3), new long[]{1, 1, 1, 1}, 1, 2);
        other.raft.step(new Message.VoteRequest(1, 2, 2, TestNode.id(3, 1), false));
        List<Message> answer = other.messages();
        assertThat(answer).containsExactly(
                new Message.VoteResponse(2, 1, 2, false, TestNode.id(3, 1)));

        candidate.raft.step(answer.get(0));
        assertThat(candidate.raft.roleName()).isEqualTo(RoleName.FOLLOWER);
        candidate.applyCommitted();
        candidate.apply(ConfChangeType.ADD_LEARNER_NODE, 2);
        assertThat(candidate.candidate().raft.roleName()).isEqualTo(RoleName.LEADER);
    }

    /**
     * The candidate asked the voters from before the change. If it counted their votes, the old and
     * the new voters could each elect a leader.
     */
    @Test
    void candidateStepsDownIfAVoteRevealsACommittedChange() {
        TestNode candidate = member(1, TestNode.voters(1, 2, 3), 1).candidate();
        candidate.raft.step(new Message.VoteResponse(2, 1, 2, true, TestNode.id(2, 1)));
        assertThat(candidate.raft.roleName()).isEqualTo(RoleName.FOLLOWER);
        assertThat(candidate.committed()).isEqualTo(2);
    }

    @Test
    void memberLearnsTheCommitIndexFromAPreVoteRequest() {
        TestNode node = member(3, TestNode.members(List.of(1L, 2L), List.of(3L)), 1);
        node.raft.step(new Message.PreVoteRequest(1, 3, 2, TestNode.id(2, 1), TestNode.id(2, 1)));
        assertThat(node.committed()).isEqualTo(2);
        assertThat(node.messages()).containsExactly(
                new Message.PreVoteResponse(3, 1, 1, false, TestNode.id(2, 1)));
    }

    @Test
    void anEntryOfAnotherTermIsNotTheOneThatIsCommitted() {
        TestNode node = member(1, TestNode.voters(1, 2, 3), 1);
        node.raft.step(new Message.PreVoteRequest(2, 1, 3, TestNode.id(3, 2), TestNode.id(3, 2)));
        node.raft.step(new Message.PreVoteRequest(2, 1, 3, TestNode.id(9, 2), TestNode.id(9, 1)));
        assertThat(node.committed()).isEqualTo(1);
    }

    /**
     * A leader counts only its followers' acknowledgements. An entry of an earlier term commits
     * with the leader's own first entry.
     */
    @Test
    void aLeaderCommitsByItsFollowersAlone() {
        TestNode leader = member(1, TestNode.voters(1, 2, 3), 1).leader();
        leader.raft.step(new Message.VoteResponse(2, 1, 2, true, TestNode.id(3, 1)));
        assertThat(leader.committed()).isEqualTo(1);
    }

    @Test
    void voteRequestCarriesTheLastCommittedEntry() {
        TestNode candidate = TestNode.withLog(1, new HardState(1, 0, 1), new long[]{1, 1}, 1, 2);
        candidate.campaign();
        assertThat(candidate.messages()).containsExactly(new Message.VoteRequest(1, 2, 2,
                TestNode.id(2, 1), false, new EntryId(1, 1)));
    }
}
