// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.raft.model.EntryId;
import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A member's log and its state disagree about the term of an entry. */
class OtherHistoryTest {
    /* The other state ends within the log, at its last entry, or beyond it. After a snapshot, only the log's mark has that last term. */
    @ParameterizedTest
    @CsvSource({"1, -1, false", "3, -1, false", "3, 0, true", "3, 5, false", "3, 5, true"})
    void startIsRefusedUntilTheRightStateIsBack(int size, int ahead, boolean hasSnapshot)
            throws IOException {
        Cluster cluster = inALaterTerm(size);
        if (hasSnapshot) {
            cluster.result(cluster.node(1).takeSnapshot());
        }
        Journal own = cluster.journal(1).keepState();
        cluster.stop(1);

        assertRefused(cluster, 1, other(own.at().index() + ahead).journal(1).keepState());

        cluster.start(1, GroupStart.NEW, own);
        assertGoesOn(cluster);
    }

    /* The crash loses the latest commit index, so the log's last entry looks uncommitted. */
    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void lastEntryOfACrashedMemberIsKept(int size) throws IOException {
        Cluster cluster = inALaterTerm(size);
        AppliedState last = cluster.journal(1).at();
        Journal foreign = new Journal().keepState();
        foreign.initialize(new AppliedState(new EntryId(9, last.index()), last.confState()));
        cluster.crash(1);

        assertRefused(cluster, 1, foreign);

        cluster.start(1, GroupStart.NEW);
        assertGoesOn(cluster);
    }

    @Test
    void oldLogWithAReplacedTailIsRefusedUntilTheMemberIsAddedAgain() throws IOException {
        Cluster cluster = Cluster.of(3);
        long former = cluster.awaitLeader();
        cluster.write(former, "a");
        cluster.hub.isolate(former);
        for (int i = 0; i < 9; i++) {
            CompletableFuture<?> _ = cluster.node(former).propose(Journal.line("lost"));
        }
        cluster.await(() -> cluster.leader() != former && cluster.leader() != 0, "a new leader");
        MemoryDisk old = cluster.disk(former).copy();
        cluster.hub.heal();
        cluster.write(cluster.leader(), "b");
        Journal state = cluster.journal(former).keepState();
        cluster.await(() -> state.lines().contains("b"), "the new entry");
        cluster.stop(former);
        cluster.disks.put(former, old);

        assertRefused(cluster, former, state);

        cluster.succeed(cluster.node(cluster.awaitLeader()).membership().remove(former));
        cluster.start(4, GroupStart.JOIN);
        cluster.succeed(cluster.node(cluster.leader()).membership()
                .addVoter(new Member(4, List.of()), Cluster.LONG));
        assertGoesOn(cluster);
    }

    @Test
    void stateWithoutATermMatchesEveryLog() throws IOException {
        Cluster cluster = inALaterTerm(1);
        Journal state = cluster.journal(1).keepState();
        cluster.stop(1);
        state.initialize(
                new AppliedState(new EntryId(0, state.at().index()), state.at().confState()));

        cluster.start(1, GroupStart.NEW, state);

        assertGoesOn(cluster);
    }

    /** Has written "a" and "b" under its second leader. */
    private static Cluster inALaterTerm(int size) throws IOException {
        Cluster cluster = Cluster.of(size, builder -> builder.catchUpEntries(0));
        cluster.awaitLeader();
        cluster.loops.runFor(Duration.ofSeconds(1));
        List<Long> ids = List.copyOf(cluster.running.keySet());
        ids.forEach(cluster::stop);
        for (long id : ids) {
            cluster.start(id, GroupStart.NEW);
        }
        cluster.write(cluster.awaitLeader(), "a");
        cluster.write(cluster.leader(), "b");
        cluster.loops.runFor(Duration.ofSeconds(1));
        return cluster;
    }

    /** Has written up to {@code index} under its first leader. */
    private static Cluster other(long index) throws IOException {
        Cluster other = Cluster.of(1);
        while (other.journal(1).at().index() < index) {
            other.write(other.awaitLeader(), "other");
        }
        assertThat(other.journal(1).at().index()).isEqualTo(index);
        return other;
    }

    private static void assertRefused(Cluster cluster, long id, Journal state) throws IOException {
        RaftHost host = cluster.open(id);
        assertThatThrownBy(() -> cluster.startGroup(host, 1, GroupStart.NEW, state))
                .isInstanceOf(IOException.class).hasMessageContaining("different histories");
        cluster.result(host.closeAsync());
    }

    private static void assertGoesOn(Cluster cluster) {
        cluster.write(cluster.awaitLeader(), "next");
        for (Cluster.Running member : cluster.running.values()) {
            cluster.await(() -> member.journal().lines().contains("next")
                    && member.node().status().votes(), "a voter with the last line");
            assertThat(member.journal().lines()).containsExactly("a", "b", "next");
        }
    }
}
