// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.reads;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.DropReason;
import io.jangada.raft.ReadState;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.ReadResult;
import io.jangada.raftnode.state.AppliedIndex;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Rounds of reads at a follower: what it asks its leader, and which answers it takes. */
class ReadRoundsTest {
    private static final long RETRY_TICKS = 3;
    private static final int READS_MAX = 10;
    private static final long APPLIED = 5;

    private final Queue<Runnable> posted = new ArrayDeque<>();
    private final List<Bytes> asked = new ArrayList<>();
    private final List<Long> confirmed = new ArrayList<>();
    private final Set<AppliedIndex.Waiter> waiting = new HashSet<>();
    private final ReadRounds rounds = new ReadRounds(posted::add, asked::add, new AppliedIndex() {
        @Override
        public long index() {
            return APPLIED;
        }

        @Override
        public void await(long index, AppliedIndex.Waiter waiter) {
            confirmed.add(index);
            waiting.add(waiter);
        }

        @Override
        public void forgetOver() {
            waiting.removeIf(AppliedIndex.Waiter::isOver);
        }
    }, 77, READS_MAX, RETRY_TICKS);

    private void run() {
        while (!posted.isEmpty()) {
            posted.remove().run();
        }
    }

    private void begin(CompletableFuture<ReadResult> read, boolean needsApplyLoop) {
        rounds.read(new ReadRounds.Read(read, 100,
                needsApplyLoop ? ReadRounds.Need.APPLY_LOOP : ReadRounds.Need.APPLIED_INDEX), 2);
    }

    /** Returns the context of the next ReadIndex request. */
    private Bytes ask() {
        begin(new CompletableFuture<>(), true);
        run();
        return asked.getLast();
    }

    @Test
    void anAnswerToAnEarlierRoundIsNotTakenForALaterOne() {
        Bytes first = ask();
        rounds.tick(RETRY_TICKS, 2);
        run();
        Bytes again = asked.getLast();
        assertThat(again).isNotEqualTo(first);
        rounds.confirmed(new ReadState(5, first));
        assertThat(confirmed).containsExactly(5L);

        Bytes second = ask();
        assertThat(second).isNotEqualTo(first).isNotEqualTo(again);
        rounds.confirmed(new ReadState(5, again));
        rounds.confirmed(new ReadState(5, first));
        assertThat(confirmed).as("what was confirmed before the second read came")
                .containsExactly(5L);
        rounds.confirmed(new ReadState(9, second));
        assertThat(confirmed).containsExactly(5L, 9L);
    }

    @Test
    void aReadOfAnAppliedIndexNeedNotWaitForTheApplyLoop() {
        CompletableFuture<ReadResult> anywhere = new CompletableFuture<>();
        CompletableFuture<ReadResult> onApplyLoop = new CompletableFuture<>();
        begin(anywhere, false);
        begin(onApplyLoop, true);
        run();
        rounds.confirmed(new ReadState(APPLIED, asked.getLast()));
        assertThat(anywhere).isCompletedWithValue(new ReadResult.Ready(APPLIED));
        assertThat(onApplyLoop).isNotDone();
        waiting.forEach(waiter -> waiter.ready(APPLIED));
        assertThat(onApplyLoop).isCompletedWithValue(new ReadResult.Ready(APPLIED));
    }

    @Test
    void noReadBeginsBeforeItsIndexIsApplied() {
        CompletableFuture<ReadResult> anywhere = new CompletableFuture<>();
        begin(anywhere, false);
        run();
        rounds.confirmed(new ReadState(APPLIED + 1, asked.getLast()));
        assertThat(anywhere).isNotDone();
        assertThat(confirmed).containsExactly(APPLIED + 1);
        waiting.forEach(waiter -> waiter.ready(APPLIED + 1));
        assertThat(anywhere).isCompletedWithValue(new ReadResult.Ready(APPLIED + 1));
    }

    /** The leader is silent, and no other member has replaced it. */
    @Test
    void unansweredReadIsRefusedWithNoAnswer() {
        CompletableFuture<ReadResult> read = new CompletableFuture<>();
        begin(read, true);
        run();
        rounds.tick(100, 2);
        assertThat(read).isCompletedWithValue(new ReadResult.Refused(DropReason.NO_ANSWER, 2));
    }

    /** The apply loop is stuck. */
    @Test
    void confirmedReadsCountTowardsTheLimitWhileTheyWait() {
        List<CompletableFuture<ReadResult>> reads = new ArrayList<>();
        for (int i = 0; i < READS_MAX; i++) {
            reads.add(new CompletableFuture<>());
            begin(reads.getLast(), true);
        }
        run();
        rounds.confirmed(new ReadState(5, asked.getLast()));
        assertThat(confirmed).containsExactly(5L);
        assertThat(rounds.count()).isEqualTo(READS_MAX);
        CompletableFuture<ReadResult> oneMore = new CompletableFuture<>();
        begin(oneMore, true);
        assertThat(oneMore)
                .isCompletedWithValue(new ReadResult.Refused(DropReason.OVERLOADED, 2));

        rounds.tick(100, 2);
        assertThat(reads).allSatisfy(read -> assertThat(read)
                .isCompletedWithValue(new ReadResult.Refused(DropReason.LAGGING, 2)));
        assertThat(waiting).isEmpty();
        assertThat(rounds.count()).isZero();
    }

    @Test
    void confirmationPassesReadsThatWaitForTheStateMachine() {
        for (int i = 0; i < READS_MAX; i++) {
            begin(new CompletableFuture<>(), true);
        }
        List<CompletableFuture<ReadResult>> confirmations = new ArrayList<>();
        for (int i = 0; i <= READS_MAX; i++) {
            confirmations.add(new CompletableFuture<>());
            rounds.read(new ReadRounds.Read(confirmations.getLast(), 100, ReadRounds.Need.QUORUM),
                    2);
        }
        run();
        assertThat(confirmations.removeLast())
                .isCompletedWithValue(new ReadResult.Refused(DropReason.OVERLOADED, 2));
        assertThat(confirmations).noneMatch(CompletableFuture::isDone);

        rounds.confirmed(new ReadState(APPLIED + 1, asked.getLast()));
        assertThat(confirmations).allSatisfy(
                one -> assertThat(one).isCompletedWithValue(new ReadResult.Ready(APPLIED + 1)));
        assertThat(rounds.count()).isEqualTo(READS_MAX);
    }

    @Test
    void anAnswerToAnEarlierLifeIsNotTaken() {
        Bytes mine = ask();
        byte[] other = mine.toByteArray();
        other[0] ^= 1;
        rounds.confirmed(new ReadState(5, Bytes.copyOf(other)));
        assertThat(confirmed).isEmpty();
        rounds.confirmed(new ReadState(5, mine));
        assertThat(confirmed).containsExactly(5L);
    }
}
