// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.DropReason;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfChangeSingle;
import io.jangada.raft.model.ConfChangeType;
import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Three members, and disks that have no room for another segment of the log. */
@Tag("slow")
class FullDisksTest {
    private static final Path LOG = Path.of("/member/wal");
    /** This many writes fill several segments. */
    private static final int WRITES = 300;

    private Cluster cluster;
    private long leader;
    private long second;
    private long third;

    @BeforeEach
    void begin() throws IOException {
        cluster = Cluster.of(3);
        leader = cluster.awaitLeader();
        second = leader % 3 + 1;
        third = second % 3 + 1;
        cluster.loops.runFor(Duration.ofSeconds(2));
    }

    private void fill(long id) {
        MemoryDisk disk = cluster.disk(id);
        disk.capacityBytes(Long.MAX_VALUE - disk.freeBytes(LOG));
    }

    private void makeRoom(long id) {
        cluster.disk(id).capacityBytes(Long.MAX_VALUE);
    }

    /**
     * Writes through {@code id}, and retries refused writes after a pause. Returns the reason of
     * each refusal.
     */
    private List<DropReason> write(long id, int count) {
        List<DropReason> refusals = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            while (cluster.propose(id,
                    i + "x".repeat(1_000)) instanceof ProposalResult.Refused<?> no
                    && refusals.size() < WRITES) {
                refusals.add(no.reason());
                cluster.loops.runFor(Duration.ofMillis(20));
            }
        }
        return refusals;
    }

    private void awaitWritesThrough(long id) {
        cluster.await(() -> cluster.propose(id, "again") instanceof ProposalResult.Applied,
                "a write that is taken");
    }

    private void awaitEqualJournals() {
        cluster.await(() -> cluster.running.values().stream().map(one -> one.journal().lines())
                .distinct().count() == 1, "equal journals");
    }

    @Test
    void aLeaderWhoseDiskIsFullHandsOverToAMemberWithRoom() {
        fill(leader);
        assertThat(write(second, WRITES)).hasSizeLessThan(10).doesNotContain(DropReason.DISK_FULL);
        assertThat(cluster.leader()).isNotEqualTo(leader);
        assertThat(cluster.journal(second).lines()).hasSize(WRITES);
        assertThat(cluster.propose(leader, "here")).as("it would not hear of the end")
                .isEqualTo(new ProposalResult.Refused<Integer>(DropReason.DISK_FULL, true,
                        cluster.leader()));
        makeRoom(leader);
        awaitEqualJournals();
        assertThat(cluster.propose(leader, "here")).isInstanceOf(ProposalResult.Applied.class);
    }

    /** Otherwise the next leader's entries would use up that room. */
    @Test
    void aMemberWhoseDiskIsFullKeepsItsRoomForVotes() {
        fill(leader);
        write(second, WRITES);
        long next = cluster.leader();
        long last = next == second ? third : second;
        cluster.crash(next);
        cluster.await(() -> cluster.leader() == last, "a leader by the vote of the full one");
        cluster.loops.runFor(Duration.ofSeconds(5));
        assertThat(cluster.propose(last, "refused")).isEqualTo(
                new ProposalResult.Refused<Integer>(DropReason.DISK_FULL, true, last));
        makeRoom(leader);
        awaitWritesThrough(last);
        awaitEqualJournals();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLeaderThatStopsHandsOverToAMemberWithRoom(boolean isSecondFull) {
        fill(isSecondFull ? second : third);
        write(leader, WRITES);
        CompletableFuture<?> _ = cluster.running(leader).host().closeAsync();
        long withRoom = isSecondFull ? third : second;
        RaftNode<Integer> next = cluster.node(withRoom);
        cluster.await(() -> next.status().leader() != 0 && next.status().leader() != leader,
                "another leader");
        assertThat(next.status().leader()).isEqualTo(withRoom);
    }

    @Test
    void withTwoFullDisksTheLeaderStaysAndRefusesCommands() {
        fill(leader);
        fill(second);
        List<DropReason> refusals = write(third, WRITES / 2);
        assertThat(refusals).contains(DropReason.DISK_FULL);
        long term = cluster.node(third).status().term();
        cluster.loops.runFor(Duration.ofSeconds(10));
        assertThat(cluster.node(third).status().term()).isEqualTo(term);
        assertThat(cluster.result(cluster.node(third).changeMembership(new ConfChange.V1(0,
                new ConfChangeSingle(ConfChangeType.ADD_LEARNER_NODE, 9), Bytes.EMPTY))))
                .as("there is room for what matters more")
                .isInstanceOf(MembershipResult.Changed.class);
        makeRoom(second);
        awaitWritesThrough(third);
        assertThat(cluster.leader()).isNotEqualTo(leader);
    }

    @Test
    void aLeaderWithRoomRefusesWhatTheOthersCouldNotKeep() {
        fill(second);
        fill(third);
        assertThat(write(leader, WRITES)).contains(DropReason.DISK_FULL);
        assertThat(cluster.leader()).isEqualTo(leader);
        makeRoom(third);
        awaitWritesThrough(leader);
    }
}
