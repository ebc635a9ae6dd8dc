// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.host.SharedLimits;
import io.jangada.raftnode.storage.FairScheduler;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a slow state machine holds up. A slow call lets virtual time pass, while its own loop runs nothing else. */
final class ApplyThreadsTest {
    private static final Bytes LINE = Journal.line("line");

    private final Cluster cluster = new Cluster(1,
            group -> group.snapshotCount(5).catchUpEntries(1));
    private final List<Cluster.Running> groups = new ArrayList<>();
    /** For each call of {@link #tryForASecond}, whether its future completed. */
    private final List<Boolean> completed = new ArrayList<>();

    @ParameterizedTest
    @CsvSource({"1, false", "2, true"})
    void aSlowGroupHoldsUpNoOtherWhileAThreadIsFree(int threads, boolean othersGoOn)
            throws IOException {
        start(threads, 4);
        cluster.journal(1).whenNextApplied(
                () -> groups.forEach(one -> tryForASecond(one.node().propose(LINE))));

        cluster.write(1, "slow");

        assertThat(completed).containsExactly(false, othersGoOn, othersGoOn, othersGoOn);
        cluster.await(() -> cluster.journal(1).lines().equals(List.of("slow", "line")),
                "the order");
    }

    @Test
    void backlogsReachTheSharedLimitOnlyIfTheyHoldAllThreads() throws IOException {
        start(3, 1);
        FairScheduler turns = SharedLimits.scheduler(cluster.node(1).running());

        for (int stuck = 1; stuck <= 3; stuck++) {
            turns.newFlow().addApplying(2 * FairScheduler.APPLYING_BYTES_MAX);
            tryForASecond(cluster.node(1).propose(LINE));
        }

        assertThat(completed).containsExactly(true, true, false);
    }

    @Test
    void aGroupThatAlwaysHasEntriesLetsOthersUseTheThread() throws IOException {
        GroupLimits all = Cluster.LIMITS;
        Cluster single = Cluster.of(1,
                group -> group.limits(new GroupLimits(all.proposalBytesMax(), 100, 100, 1,
                        all.applyBatchBytesMax(), all.logBytesMax(), all.appendBytesMax())));
        RaftNode<Integer> other = single.startGroup(1, 2, GroupStart.NEW).node();
        single.loops.runFor(Duration.ofSeconds(1));
        single.stalls.stallApplies(1, true);
        for (int i = 0; i < 10; i++) {
            CompletableFuture<?> _ = single.node(1).propose(LINE);
            single.loops.runFor(Duration.ofMillis(1));
        }
        CompletableFuture<Integer> before = other.propose(LINE)
                .thenApply(_ -> single.journal(1).batches());
        single.loops.runFor(Duration.ofMillis(1));

        single.stalls.stallApplies(1, false);

        assertThat(single.result(before)).isOne();
        single.await(() -> single.journal(1).batches() == 10, "the other batches");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aRestoreHoldsUpTheQueriesOfItsGroupAndNoOtherGroup(int threads) throws IOException {
        start(threads, 1);
        RaftHost host = cluster.open(2);
        RaftNode<Integer> other = startAlone(host);
        Count state = new Count();
        RaftNode<Integer> added = join(host, state);
        state.whileLoading = () -> {
            tryForASecond(other.propose(LINE));
            tryForASecond(added.read(Consistency.atLeast(0), () -> state.count));
        };

        addLearner(state);

        assertThat(completed).containsExactly(true, false);
    }

    @ParameterizedTest
    @CsvSource({"1, false, apply-2, apply-2", "1, true, background, apply-2",
        "2, true, background, background"})
    void oneThreadMakesAllCallsAfterTheFirstRestore(int threads, boolean hasOther, String first,
            String second) throws IOException {
        start(threads, 1);
        RaftHost host = cluster.open(2);
        if (hasOther) {
            startAlone(host);
        }
        Count state = new Count();
        List<String> callers = new ArrayList<>();
        state.whileLoading = () -> callers.add(cluster.loops.current());
        join(host, state);
        addLearner(state);
        write(10);

        cluster.loses = _ -> true;
        write(20);
        cluster.loses = _ -> false;

        cluster.await(() -> state.count == cluster.journal(1).lines().size(), "the second restore");
        assertThat(callers).containsExactly(first, second);
    }

    @Test
    void aRestoreThatFailsStopsOnlyItsGroup() throws IOException {
        start(2, 1);
        RaftHost host = cluster.open(2);
        RaftNode<Integer> other = startAlone(host);
        Count state = new Count();
        RaftNode<Integer> added = join(host, state);
        state.whileLoading = () -> {
            throw new IllegalStateException("a bug in this group");
        };

        addLearner(state);

        assertThat(added.status().stopped()).isTrue();
        assertThat(added.status().applied()).isZero();
        assertThat(cluster.result(other.propose(LINE))).isInstanceOf(ProposalResult.Applied.class);
        cluster.result(host.closeAsync());
    }

    @ParameterizedTest
    @CsvSource({"apply, stop", "apply, close", "snapshot, stop", "snapshot, close"})
    void theEndWaitsForTheLastCall(String call, String how) throws IOException {
        start(2, 1);
        Supplier<CompletableFuture<Void>> end = how.equals("stop")
                ? () -> cluster.running(1).host().stop(1)
                : cluster.running(1).host()::closeAsync;
        if (call.equals("apply")) {
            cluster.journal(1).whenNextApplied(() -> tryForASecond(end.get()));
        } else {
            cluster.journal(1).whenNextWritten(() -> tryForASecond(end.get()));
        }

        write(10);

        assertThat(completed).containsExactly(false);
        cluster.result(end.get());
    }

    @Test
    void theEndWaitsForARestore() throws IOException {
        start(2, 1);
        RaftHost host = cluster.open(2);
        Count state = new Count();
        join(host, state);
        state.whileLoading = () -> {
            tryForASecond(host.stop(1));
            tryForASecond(host.closeAsync());
        };

        addLearner(state);

        assertThat(completed).containsExactly(false, false);
        cluster.result(host.stop(1));
        cluster.result(host.closeAsync());
    }

    @Test
    void aStateMachineMayWaitForTheStopOfItsOwnNode() throws IOException {
        start(1, 1);
        cluster.journal(1).whenNextApplied(() -> tryForASecond(cluster.node(1).stop()));

        write(1);

        assertThat(completed).containsExactly(true);
    }

    @Test
    void aStopWaitsForNoOtherGroup() throws IOException {
        start(1, 2);
        RaftNode<Integer> other = groups.getLast().node();
        cluster.journal(1).whenNextApplied(() -> {
            tryForASecond(other.propose(LINE));
            tryForASecond(cluster.running(1).host().stop(2));
        });

        write(2);

        assertThat(completed).containsExactly(false, true);
        assertThat(groups.getLast().journal().lines()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1_025})
    void theNumberOfThreadsHasLimits(int threads) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> RaftHost.builder(7, 1, Path.of("/member")).applyThreads(threads))
                .withMessage("applyThreads is " + threads + ", must be between 1 and 1024");
    }

    private void start(int threads, int groupCount) throws IOException {
        cluster.hostOptions = host -> host.applyThreads(threads);
        groups.add(cluster.start(1, GroupStart.NEW));
        for (int group = 2; group <= groupCount; group++) {
            groups.add(cluster.startGroup(1, group, GroupStart.NEW));
        }
        cluster.loops.runFor(Duration.ofSeconds(1));
    }

    private static RaftNode<Integer> startAlone(RaftHost host) throws IOException {
        return host.start(GroupConfig.builder(9, GroupStart.NEW, List.of(new Member(2, List.of())))
                .limits(Cluster.LIMITS).build(), new Journal());
    }

    private RaftNode<Integer> join(RaftHost host, Count state) throws IOException {
        return host.start(cluster.config(host, 1, GroupStart.JOIN),
                new MemoryStateMachine<>(state));
    }

    private void addLearner(Count state) {
        write(1);
        cluster.succeed(cluster.node(1).membership().addLearner(new Member(2, List.of())));
        cluster.await(() -> state.count == 1, "the first restore");
    }

    /* Some tests stop the member during these proposals. */
    private void write(int count) {
        for (int i = 0; i < count; i++) {
            cluster.propose(1, "line");
        }
    }

    private void tryForASecond(CompletableFuture<?> future) {
        completed.add(cluster.loops.runUntil(future::isDone, Duration.ofSeconds(1)));
    }

    /** Counts the lines of a {@link Journal}, whose snapshots begin with that number. */
    private static final class Count implements MemoryState<Integer> {
        private int count;
        private Runnable whileLoading = () -> {};

        @Override
        public Integer apply(Bytes command) {
            return ++count;
        }

        @Override
        public Bytes save() {
            return Bytes.wrap(ByteBuffer.allocate(Integer.BYTES).putInt(count).array());
        }

        @Override
        public void load(Bytes saved) {
            count = saved.asByteBuffer().getInt();
            whileLoading.run();
        }
    }
}
