// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.model.HardState;
import io.jangada.raft.model.Message;
import io.jangada.wal.Wal;
import io.jangada.wal.WalConfig;
import io.jangada.wal.WalIdentity;
import io.jangada.wal.WalRecovery;
import io.jangada.wal.disk.MemoryDisk;
import io.jangada.wal.disk.Tear;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A vote counts only once the vote and its term are durable. Otherwise a member could crash and
 * vote again.
 */
class VoteDurabilityTest {
    private static final Duration LONG_FORCE = Duration.ofSeconds(60);
    private static final Duration WHILE = Duration.ofSeconds(20);

    @Test
    void aMajorityKnowsItsVoteWhenAllCrashAsSomebodyIsElected() throws IOException {
        Cluster cluster = Cluster.of(3);
        long leader = cluster.awaitLeader();
        long term = cluster.node(leader).status().term();
        int votes = 0;
        for (var one : cluster.disks.entrySet()) {
            MemoryDisk disk = one.getValue();
            disk.crash();
            disk.restart(Tear.LOSE_ALL);
            HardState kept = hardState(one.getKey(), disk);
            if (kept.term() == term && kept.vote() == leader) {
                votes++;
            }
        }
        assertThat(votes).as("votes for %s in term %s", leader, term).isGreaterThanOrEqualTo(2);
    }

    /**
     * All members apply a change of membership, and then crash. Their disks must show that the
     * change is committed. Otherwise all could forget a promotion, and depend on the vote of an
     * earlier voter that has lost its data.
     */
    @Test
    void membersKnowAfterACrashThatAnAppliedChangeIsCommitted() throws IOException {
        Cluster cluster = Cluster.of(3);
        RaftNode<Integer> leader = cluster.node(cluster.awaitLeader());
        cluster.succeed(leader.membership().addLearner(new Member(4, List.of())));
        cluster.loops.runFor(Duration.ofSeconds(1));
        long change = leader.status().applied();
        for (var one : cluster.disks.entrySet()) {
            MemoryDisk disk = one.getValue();
            disk.crash();
            disk.restart(Tear.LOSE_ALL);
            assertThat(hardState(one.getKey(), disk).commit()).isEqualTo(change);
        }
    }

    private static HardState hardState(long member, MemoryDisk disk) throws IOException {
        WalRecovery found = Wal.open(disk, Path.of("/member/wal"),
                new WalConfig(1 << 16, 1 << 14, 1 << 15), new WalIdentity(7, member));
        found.wal().close();
        return found.group(1).map(WalRecovery.Group::hardState).orElse(HardState.EMPTY);
    }

    /**
     * The votes of the two others suffice. If a crash erased its own vote, the candidate could lead
     * the same term twice, with different entries.
     */
    @Test
    void candidatesOwnVoteIsDurableBeforeItAsksForVotes() throws IOException {
        Cluster cluster = Cluster.of(3);
        List<Boolean> known = new ArrayList<>();
        cluster.overhears = message -> {
            if (message instanceof Message.VoteRequest) {
                HardState kept = afterCrash(cluster, message.from());
                known.add(kept.term() == message.term() && kept.vote() == message.from());
            }
        };
        cluster.awaitLeader();
        assertThat(known).isNotEmpty().containsOnly(true);
    }

    private static HardState afterCrash(Cluster cluster, long member) {
        try {
            return hardState(member, cluster.disk(member).afterCrash());
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    @Tag("slow")
    @Test
    void nobodyIsElectedByVotesThatAreNotDurable() throws IOException {
        Cluster cluster = Cluster.of(3);
        cluster.stalls.forcesTake(2, LONG_FORCE);
        cluster.stalls.forcesTake(3, LONG_FORCE);
        cluster.loops.runFor(WHILE);
        assertThat(cluster.leader()).isZero();
    }
}
