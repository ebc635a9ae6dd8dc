// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.model.Message;
import org.junit.jupiter.api.Test;

/** A leader's limit on uncommitted bytes covers the entries of earlier terms. */
final class UncommittedLimitTest {
    private static final ProposeOutcome FULL = new ProposeOutcome.Dropped(
            DropReason.UNCOMMITTED_LIMIT, 1);

    private final TestNode node = TestNode
            .of(1, options -> options.maxUncommittedBytes(6).maxCommittedBytes(1), 1, 2).leader();

    @Test
    void reelectedLeaderCountsItsSavedAndUnsavedEntries() {
        node.propose("ab");
        node.save().propose("cd");

        reelect();

        node.propose("ef");
        assertThat(node.tryPropose("g")).isEqualTo(FULL);
    }

    @Test
    void inheritedEntriesMakeRoomOnceTheyAreApplied() {
        node.propose("abcdef");
        reelect();

        commitAll();
        applyAll();

        node.propose("abc");
        node.propose("def");
    }

    @Test
    void entriesThatWereCommittedBeforeTheElectionMakeNoRoom() {
        node.propose("abcdef");
        commitAll();
        reelect();
        node.propose("abcdef");

        applyAll();

        assertThat(node.tryPropose("g")).isEqualTo(FULL);
    }

    private void reelect() {
        node.follower(node.raft.term(), 0).leader();
    }

    private void commitAll() {
        node.save().messages();
        node.raft.step(
                new Message.AppendResponse(2, 1, node.raft.term(), node.raft.log().lastIndex()));
    }

    private void applyAll() {
        while (node.raft.log().applied() < node.committed()) {
            assertThat(node.applyCommitted()).isNotEmpty();
        }
    }
}
