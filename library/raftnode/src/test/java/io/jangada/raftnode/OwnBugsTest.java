// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.raft.DropReason;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.EntryId;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A bug in the embedder's code stops as little as possible, and the member reports it. */
class OwnBugsTest {
    private static final long GROUP = 2;

    /** Counts its commands, fails at "bad", and cannot always be saved. */
    private static final class Buggy implements MemoryState<Integer> {
        private int count;
        private boolean cannotBeSaved;
        private boolean isFixed;

        @Override
        public Integer apply(Bytes command) {
            if (command.toUtf8().equals("bad") && !isFixed) {
                throw new IllegalStateException("a bug");
            }
            return ++count;
        }

        @Override
        public Bytes save() {
            if (cannotBeSaved) {
                throw new IllegalStateException("not now");
            }
            return Bytes.utf8(Integer.toString(count));
        }

        @Override
        public void load(Bytes saved) {
            count = Integer.parseInt(saved.toUtf8());
        }
    }

    /** Counts the snapshots that failed. */
    private static final class Counted implements RaftMetrics {
        private int failures;

        @Override
        public void snapshotFailed(long group) {
            failures++;
        }
    }

    private final Cluster cluster;
    private final Map<Long, Buggy> states = new TreeMap<>();
    private final Map<Long, Counted> counted = new TreeMap<>();
    private final Map<Long, RaftNode<Integer>> nodes = new TreeMap<>();

    OwnBugsTest() throws IOException {
        cluster = new Cluster(3, builder -> builder);
        for (long id = 1; id <= 3; id++) {
            counted.put(id, cluster.metrics(id, new Counted()));
            cluster.start(id, GroupStart.NEW);
        }
        for (long id = 1; id <= 3; id++) {
            start(id, Set.of());
        }
        cluster.await(() -> leader() != 0, "a leader");
    }

    private void start(long id, Set<EntryId> skipped) throws IOException {
        Buggy state = new Buggy();
        states.put(id, state);
        nodes.put(id, cluster.running(id).host().start(config(skipped),
                new MemoryStateMachine<>(state)));
    }

    private static GroupConfig config(Set<EntryId> skipped) {
        List<Member> members = List.of(new Member(1, List.of()), new Member(2, List.of()),
                new Member(3, List.of()));
        return GroupConfig.builder(GROUP, GroupStart.NEW, members).limits(Cluster.LIMITS)
                .snapshotCount(10).catchUpEntries(0).skippedEntries(skipped).build();
    }

    private long leader() {
        return nodes.values().stream().map(RaftNode::status).filter(RaftStatus::isLeader)
                .map(RaftStatus::memberId).findFirst().orElse(0L);
    }

    private RaftNode<Integer> node(long id) {
        return Objects.requireNonNull(nodes.get(id));
    }

    private Buggy state(long id) {
        return Objects.requireNonNull(states.get(id));
    }

    private Counted counted(long id) {
        return Objects.requireNonNull(counted.get(id));
    }

    private ProposalResult<Integer> propose(String command) {
        return cluster.result(node(leader()).propose(Bytes.utf8(command)));
    }

    @Test
    void aStateThatCannotBeSavedCostsASnapshotAndNotTheGroup() {
        List<AppliedState> taken = new ArrayList<>();
        node(leader()).addObserver(new RaftObserver() {
            @Override
            public void snapshotTaken(AppliedState at) {
                taken.add(at);
            }
        });
        states.values().forEach(state -> state.cannotBeSaved = true);
        for (int i = 0; i < 30; i++) {
            assertThat(propose("a")).isInstanceOf(ProposalResult.Applied.class);
        }
        assertThat(taken).isEmpty();

        states.values().forEach(state -> state.cannotBeSaved = false);
        cluster.loops.runFor(Duration.ofSeconds(10));
        propose("a");
        cluster.loops.runFor(Duration.ofSeconds(1));
        assertThat(taken).isNotEmpty();
    }

    @Test
    void theEntryThatCannotBeAppliedIsNamed() {
        long leader = leader();
        ProposalResult<Integer> before = propose("a");
        long index = ((ProposalResult.Applied<Integer>) before).id().index();
        long term = node(leader).status().term();
        try (LogLines log = new LogLines()) {
            CompletableFuture<?> _ = node(leader).propose(Bytes.utf8("a"));
            propose("bad");
            cluster.loops.runFor(Duration.ofSeconds(5));
            assertThat(log.beginningWith("group stopped")).hasSizeGreaterThan(1)
                    .anySatisfy(line -> assertThat(line).contains("group=2 member=" + leader
                            + " index=" + (index + 2) + " term=" + term, "a bug"));
        }
        assertThat(state(leader).count).as("what came before it in the batch").isEqualTo(2);
    }

    private EntryId applied(String command) {
        return ((ProposalResult.Applied<Integer>) propose(command)).id();
    }

    private void restart(long id, Set<EntryId> skipped) throws IOException {
        cluster.crash(id);
        cluster.start(id, GroupStart.NEW);
        start(id, skipped);
    }

    @Test
    void anEntryThatNobodyCanApplyIsSkippedByAll() throws IOException {
        EntryId last = applied("a");
        propose("bad");
        cluster.loops.runFor(Duration.ofSeconds(5));
        assertThat(nodes.values()).filteredOn(node -> node.status().stopped())
                .as("a majority; the last member does not hear that the entry is committed")
                .hasSizeGreaterThan(1);

        EntryId bad = new EntryId(last.term(), last.index() + 1);
        for (long id = 1; id <= 3; id++) {
            restart(id, Set.of(bad));
        }
        cluster.await(() -> leader() != 0, "a leader");
        assertThat(propose("a")).isInstanceOfSatisfying(ProposalResult.Applied.class,
                applied -> assertThat(applied.result()).isEqualTo(2));
        cluster.loops.runFor(Duration.ofSeconds(3));
        assertThat(nodes.values()).noneMatch(node -> node.status().stopped());
        assertThat(states.values()).allMatch(state -> state.count == 2);
    }

    @Test
    void onlySoManyEntriesCanBeSkipped() {
        Set<EntryId> many = new TreeSet<>();
        for (long index = 1; index <= 17; index++) {
            many.add(new EntryId(1, index));
        }
        assertThatThrownBy(() -> config(many)).isInstanceOf(IllegalArgumentException.class)
                .hasMessage("the size of skippedEntries is 17, must be at most 16");
    }

    @Test
    void aMemberThatSkipsWhatOthersHaveAppliedStops() throws IOException {
        EntryId good = applied("a");
        long one = leader() % 3 + 1;
        try (LogLines log = new LogLines()) {
            restart(one, Set.of(good));
            cluster.loops.runFor(Duration.ofSeconds(5));
            assertThat(log.beginningWith("members differ in the entries that they skip"))
                    .isNotEmpty();
            assertThat(log.beginningWith("group stopped")).singleElement().asString()
                    .contains("skipped entries that others have applied: [" + good + "]");
        }
        assertThat(node(one).status().stopped()).isTrue();
        assertThat(propose("a")).isInstanceOf(ProposalResult.Applied.class);
    }

    /** A disk without room, as seen by observers and metrics. */
    @Test
    void aSnapshotThatCannotBeWrittenIsTold() {
        long leader = leader();
        List<String> told = new ArrayList<>();
        node(leader).addObserver(new RaftObserver() {
            @Override
            public void snapshotFailed(Throwable failure) {
                told.add(String.valueOf(failure.getMessage()));
            }
        });
        state(leader).cannotBeSaved = true;
        for (int i = 0; i < 30; i++) {
            propose("a");
        }
        assertThat(told).containsExactly("the state machine's save() has failed");
        assertThat(counted(leader).failures).isEqualTo(1);
    }

    @Test
    void aRemovedMemberRefusesReads() {
        long removed = leader() % 3 + 1;
        assertThat(cluster.result(node(leader()).membership().remove(removed)))
                .isInstanceOf(ChangeResult.Done.class);
        cluster.loops.runFor(Duration.ofSeconds(3));
        for (Consistency how : List.of(Consistency.LINEARIZABLE, Consistency.atLeast(1),
                Consistency.within(Duration.ofHours(1)))) {
            assertThat(cluster.result(node(removed).read(how)))
                    .isInstanceOfSatisfying(ReadResult.Refused.class, refused -> assertThat(
                            refused.reason()).isEqualTo(DropReason.NOT_A_MEMBER));
        }
    }
}
