// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.HardState;
import io.jangada.raft.model.Snapshot;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.protocol.internal.AppliedMembership;
import io.jangada.raftnode.protocol.internal.Binding;
import io.jangada.raftnode.protocol.internal.Electorate;
import io.jangada.raftnode.protocol.internal.GroupSet;
import io.jangada.raftnode.protocol.internal.MemberAddresses;
import io.jangada.raftnode.protocol.internal.PeerMessage.ReportAnswer;
import io.jangada.raftnode.protocol.internal.Run;
import io.jangada.raftnode.state.Bindings;
import io.jangada.raftnode.state.BindingsFile;
import io.jangada.raftnode.state.GroupEvent;
import io.jangada.wal.WalIdentity;
import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class VotingRightTest {
    private static final long GROUP = 1;
    private static final long TOKEN = 77;
    private static final EntryId AT_START = new EntryId(5, 100);

    private final List<GroupEvent> events = new ArrayList<>();
    private AppliedMembership membership = AppliedMembership.of(100,
            ConfState.ofVoters(List.of(1L, 2L, 3L)));
    private final OneLoss losses = new OneLoss();
    private final Set<Long> doubting = new HashSet<>();
    private final Bindings bindings = new Bindings(1,
            new BindingsFile(new MemoryDisk(), Path.of("/"), new WalIdentity(7, 1)));
    private final NewDirectory directory = NewDirectory.open(new MemoryDisk(), Path.of("/"),
            List.of(), Runnable::run, _ -> {});
    private final VotingRight right = right();

    VotingRightTest() throws IOException {}

    private VotingRight right() {
        GroupConfig config = GroupConfig.builder(GROUP, GroupStart.NEW,
                List.of(member(1), member(2), member(3))).build();
        var start = new VotingRight.Start(config, 1, AT_START, 0, TOKEN, false, false);
        return new VotingRight(start,
                () -> membership, events::add, (level, _, _) -> level, losses, bindings,
                _ -> true, doubting::contains,
                _ -> losses.coversAllGroups, new Admission(directory, start, () -> membership,
                        () -> HardState.EMPTY, () -> 0, _ -> true, _ -> false));
    }

    private static ReportAnswer answer(EntryId promise) {
        return new ReportAnswer(Run.NONE, false, Map.of(GROUP, promise), Set.of(),
                Map.of(), Map.of(), Run.NONE, GroupSet.ANY);
    }

    private static ReportAnswer answer(Electorate voters) {
        return new ReportAnswer(Run.NONE, false, Map.of(GROUP, EntryId.ZERO), Set.of(),
                Map.of(GROUP, voters), Map.of(), Run.NONE, GroupSet.ANY);
    }

    private static Member member(long id) {
        return new Member(id, List.of());
    }

    private static final class OneLoss implements Losses {
        private boolean lost;
        private boolean coversAllGroups;
        /** The tasks that wait for a slow disk; null if the disk is fast. */
        private @Nullable List<Runnable> waiting;

        @Override
        public boolean isQueued(long group) {
            return false;
        }

        @Override
        public boolean has(long group) {
            return lost;
        }

        @Override
        public boolean hasRecovered(long group) {
            return false;
        }

        @Override
        public void votesBesidePeer() {}

        @Override
        public void add(long group) {
            lost = true;
        }

        @Override
        public void remove(long group, Runnable then) {
            lost = false;
            if (waiting == null) {
                then.run();
            } else {
                waiting.add(then);
            }
        }
    }

    @Test
    void abstainsUntilAMajorityHasAnsweredAndTheOthersHadTheirTime() {
        tick(VotingRight.REMAINING_PEERS_WAIT_TICKS);
        right.advance();
        assertThat(events).containsOnly(new GroupEvent.VotingRightChanged(false));
        right.receiveAnswer(9, answer(EntryId.ZERO));
        tick(VotingRight.REMAINING_PEERS_WAIT_TICKS);
        assertThat(right.votes()).isFalse();
        right.receiveAnswer(2, answer(AT_START));
        tick(VotingRight.REMAINING_PEERS_WAIT_TICKS - 1);
        assertThat(right.votes()).isFalse();
        tick(1);
        assertThat(right.votes()).isTrue();
        assertThat(events).last().isEqualTo(new GroupEvent.VotingRightChanged(true));
    }

    private void tick(int times) {
        for (int i = 0; i < times; i++) {
            right.checkAnswers(1);
        }
    }

    @Test
    void waitsForNobodyOnceAllHaveAnswered() {
        right.advance();
        right.receiveAnswer(2, answer(AT_START));
        right.receiveAnswer(3, answer(AT_START));
        assertThat(right.votes()).isTrue();
    }

    /**
     * The majority that answers first has never heard of the wiped member. Only the last peer can
     * prove the loss.
     */
    @Test
    void answerJustAfterTheMajorityStillProvesALoss() {
        right.advance();
        right.receiveAnswer(2, answer(EntryId.ZERO));
        assertThat(right.votes()).isFalse();
        right.receiveAnswer(3, answer(new EntryId(6, 0)));
        tick(VotingRight.REMAINING_PEERS_WAIT_TICKS);
        assertThat(losses.lost).isTrue();
        assertThat(right.votes()).isFalse();
    }

    /** Only this peer knows the earlier run. It answers once that run is certainly over. */
    @Test
    void waitsForAPeerThatKnowsAnotherRun() {
        right.advance();
        doubting.add(3L);
        right.receiveAnswer(2, answer(EntryId.ZERO));
        tick(10 * VotingRight.REMAINING_PEERS_WAIT_TICKS);
        assertThat(right.votes()).isFalse();
        right.receiveAnswer(3, answer(AT_START));
        assertThat(right.votes()).isTrue();
    }

    @Test
    void theOnlyVoterAsksNobody() {
        membership = AppliedMembership.of(100, ConfState.ofVoters(List.of(1L)));
        losses.coversAllGroups = true;
        right.advance();
        assertThat(events).containsOnly(new GroupEvent.VotingRightChanged(true));
        assertThat(right.votes()).isTrue();
    }

    @Test
    void aRecordedLossOutlastsAStart() {
        losses.lost = true;
        VotingRight next = right();
        next.receiveAnswer(2, answer(AT_START));
        next.receiveAnswer(3, answer(AT_START));
        assertThat(next.state()).isEqualTo(VotingRight.State.LOST_DATA);
    }

    /** All voters that the member knows may have left the group. */
    @Test
    void countsTheAnswersOfTheCurrentVoters() {
        right.advance();
        right.receiveAnswer(4, answer(new Electorate(101, Set.of(2L, 4L))));
        tick(VotingRight.REMAINING_PEERS_WAIT_TICKS);
        assertThat(right.votes()).as("not of a group without it").isFalse();
        right.receiveAnswer(4, answer(new Electorate(102, Set.of(1L, 2L, 4L))));
        tick(VotingRight.REMAINING_PEERS_WAIT_TICKS);
        assertThat(right.votes()).isTrue();
    }

    @Test
    void answerWithALaterTermOrIndexProvesALoss() {
        for (EntryId claim : List.of(new EntryId(6, 0), new EntryId(5, 101))) {
            losses.lost = false;
            VotingRight next = right();
            next.advance();
            next.receiveAnswer(2, answer(claim));
            next.receiveAnswer(3, answer(EntryId.ZERO));
            assertThat(losses.lost).as("%s", claim).isTrue();
            assertThat(next.state()).isEqualTo(VotingRight.State.LOST_DATA);
        }
    }

    @Test
    void aLongerLogOfAnEarlierTermIsNoLoss() {
        right.advance();
        right.receiveAnswer(2, answer(new EntryId(4, 500)));
        right.receiveAnswer(3, answer(EntryId.ZERO));
        assertThat(losses.lost).isFalse();
        assertThat(right.votes()).isTrue();
    }

    @Test
    void votesAgainWithTheBindingOfThisLossOnly() {
        right.advance();
        right.receiveAnswer(2, answer(new EntryId(6, 0)));
        bind(right.token() + 1);
        assertThat(right.votes()).isFalse();
        bind(right.token());
        assertThat(right.votes()).isTrue();
    }

    /** A peer answers late, and reports the loss from which the member has already recovered. */
    @Test
    void aClaimOfARunBeforeTheRepairProvesNoOtherLoss() {
        right.advance();
        right.receiveAnswer(2, answer(new EntryId(6, 0)));
        bind(right.token());
        right.receiveAnswer(3, answer(new EntryId(6, 0)));
        assertThat(losses.lost).isFalse();
        assertThat(right.votes()).isTrue();
    }

    /**
     * Otherwise the member would record a second loss, which could leave two of three members
     * without a vote.
     */
    @Test
    void lateAnswerProvesNoOtherLossWhileTheRepairIsNotYetDurable() {
        List<Runnable> disk = repairedOnASlowDisk();
        right.receiveAnswer(3, answer(new EntryId(6, 0)));
        assertThat(losses.lost).isFalse();
        assertThat(right.votes()).isFalse();
        disk.forEach(Runnable::run);
        assertThat(right.votes()).isTrue();
    }

    /**
     * A peer that was away knows an even older run. A second loss could leave two of three members
     * without a vote.
     */
    @Test
    void aRunBeforeTheRepairProvesNoOtherLoss() {
        right.advance();
        right.lost("a run");
        assertThat(losses.lost).isTrue();
        bind(right.token());
        right.lost("an older run");
        assertThat(losses.lost).isFalse();
        assertThat(right.votes()).isTrue();
    }

    @Test
    void bindingEndsALossOnlyOnceItIsAppliedAndTheIdIsDurable() {
        right.lost("a run");
        var demotion = new Binding(new EntryId(6, 101), 101, right.token(), true);
        maybeReplaceData(demotion);
        bindings.learn(1, demotion);
        right.advance();
        assertThat(right.state()).isEqualTo(VotingRight.State.LOST_DATA);

        membership = AppliedMembership.of(101, membership.confState());
        right.advance();
        right.bindingsSaved(0);
        assertThat(losses.lost).isTrue();
        assertThat(right.votes()).isFalse();

        right.bindingsSaved(right.token());
        assertThat(right.votes()).isTrue();
        assertThat(right.logId()).isEqualTo(101);
    }

    @Test
    void oldStateBeyondTheDemotionEndsNoLoss() {
        right.lost("a run");
        var demotion = new Binding(new EntryId(6, 20), 20, right.token(), true);
        bindings.learn(1, demotion);
        right.advance();
        assertThat(right.step()).isEqualTo(RepairStep.KEEPS_DATA);

        assertThat(right.maybeBeginRepair(demotion)).isTrue();
        right.logCleared();
        right.advance();
        assertThat(right.hasLoss()).isTrue();
    }

    @Test
    void onlyASnapshotWithTheDemotionReplacesTheState() {
        right.lost("a run");
        var demotion = new Binding(new EntryId(6, 20), 20, right.token(), true);
        assertThat(right.admits(snapshotWith(demotion))).isFalse();

        assertThat(right.maybeBeginRepair(demotion)).isTrue();
        assertThat(right.admits(snapshotWith(demotion))).isFalse();

        right.logCleared();
        assertThat(right.admits(snapshotWith(demotion))).isTrue();
        assertThat(right.admits(snapshotWith(Binding.NONE))).isFalse();
    }

    private Snapshot snapshotWith(Binding own) {
        return new Snapshot(new EntryId(6, 30), membership.confState(),
                MemberAddresses.encode(List.of(Binding.carrier(Map.of(1L, own)))));
    }

    @Test
    void bindingOfAnotherLogIsANewLossEvenAfterARepair() {
        right.lost("a run");
        long first = right.token();
        bind(first);

        bind(-5);

        assertThat(losses.lost).isTrue();
        assertThat(right.state()).isEqualTo(VotingRight.State.LOST_DATA);
        assertThat(right.token()).isNotEqualTo(first);
    }

    /** Applies and stores an entry that binds the member to the log with the loss {@code token}. */
    private void bind(long token) {
        long index = membership.index() + 1;
        var demotion = new Binding(new EntryId(6, index), index, token, true);
        maybeReplaceData(demotion);
        bindings.learn(1, demotion);
        membership = AppliedMembership.of(index, membership.confState());
        right.advance();
        right.bindingsSaved(token);
    }

    private void maybeReplaceData(Binding demotion) {
        if (right.maybeBeginRepair(demotion)) {
            right.logCleared();
            right.restored();
        }
    }

    /** Lets the member recover on a slow disk. Returns the tasks that still wait for that disk. */
    private List<Runnable> repairedOnASlowDisk() {
        List<Runnable> disk = new ArrayList<>();
        losses.waiting = disk;
        right.advance();
        right.receiveAnswer(2, answer(new EntryId(6, 0)));
        bind(right.token());
        return disk;
    }

    @Test
    void aMemberIsSparedOnlyWhereTheOthersGoOn() {
        ConfState three = ConfState.ofVoters(List.of(1L, 2L, 3L));
        assertThat(Rejoin.canSpare(2, three, _ -> true)).isTrue();
        assertThat(Rejoin.canSpare(2, three, id -> id == 1)).isFalse();
        assertThat(Rejoin.canSpare(2, ConfState.ofVoters(List.of(1L, 2L)), id -> id == 1))
                .isTrue();
    }
}
