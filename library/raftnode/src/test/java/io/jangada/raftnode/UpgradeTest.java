// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.network.Network;
import io.jangada.raft.DropReason;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryType;
import io.jangada.raft.model.Message;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.repair.MemberRecord;
import io.jangada.wal.SlotFile;
import io.jangada.wal.WalVersionException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/** Members of different versions in one cluster. */
class UpgradeTest {
    private static final long GROUP = 1;
    private static final Duration WHILE = Duration.ofSeconds(3);
    private static final Path RECORD = Path.of("/member/wal/member");

    private static void restart(Cluster cluster, long id, int version) throws Exception {
        cluster.crash(id);
        cluster.versions.put(id, version);
        cluster.start(id, GroupStart.NEW);
        cluster.loops.runFor(WHILE);
    }

    private static List<Integer> lowest(Cluster cluster) {
        return cluster.running.values().stream()
                .map(member -> member.host().lowestVersion(GROUP)).toList();
    }

    @Test
    void lowestVersionFollowsUpgradesAndDowngrades() throws Exception {
        Cluster cluster = Cluster.of(3);
        cluster.awaitLeader();
        restart(cluster, 1, 2);
        restart(cluster, 2, 3);
        assertThat(lowest(cluster)).containsExactly(1, 1, 1);
        restart(cluster, 3, 2);
        assertThat(lowest(cluster)).containsExactly(2, 2, 2);
        restart(cluster, 1, 1);
        assertThat(lowest(cluster)).containsExactly(1, 1, 1);
    }

    @Test
    void aCommandOfANewVersionIsRefusedUntilAllMembersKnowThat() throws Exception {
        Cluster cluster = Cluster.of(3);
        cluster.awaitLeader();
        restart(cluster, 1, 2);
        restart(cluster, 2, 2);
        RaftNode<Integer> node = cluster.node(2);
        CompletableFuture<Boolean> known = node.whenAllKnow(2);
        assertThat(cluster.result(node.propose(Journal.line("new"), 2)))
                .isInstanceOfSatisfying(ProposalResult.Refused.class, refused -> {
                    assertThat(refused.reason()).isEqualTo(DropReason.OLDER_VERSION);
                    assertThat(refused.retry()).isTrue();
                });
        assertThat(cluster.result(node.propose(Journal.line("old"), 1)))
                .isInstanceOf(ProposalResult.Applied.class);
        assertThat(known).isNotDone();

        restart(cluster, 3, 2);
        assertThat(known).isCompletedWithValue(true);
        assertThat(cluster.result(node.propose(Journal.line("new"), 2)))
                .isInstanceOf(ProposalResult.Applied.class);
        CompletableFuture<Boolean> never = node.whenAllKnow(3);
        cluster.result(node.stop());
        assertThat(never).isCompletedWithValue(false);
        assertThat(node.whenAllKnow(3)).isCompletedWithValue(false);
    }

    /** A member that has not reported its version may run the oldest one. */
    @Test
    void aMemberThatIsAwayCountsAsTheFirstVersion() throws Exception {
        Cluster cluster = new Cluster(3, builder -> builder);
        for (long id = 1; id <= 2; id++) {
            cluster.versions.put(id, 2);
            cluster.start(id, GroupStart.NEW);
        }
        cluster.loops.runFor(WHILE);
        assertThat(lowest(cluster)).containsExactly(1, 1);
    }

    @Test
    void anEntryOfALaterFormatStopsTheMemberAndIsNotSkipped() throws Exception {
        Cluster cluster = new Cluster(2, builder -> builder);
        Network two = cluster.hub.join(2, cluster.loops.loop("two", thrown -> {
            throw new AssertionError(thrown);
        }));
        cluster.start(1, GroupStart.NEW);
        two.start(new IntroductionsTest.Listener());
        cluster.loops.runFor(Duration.ofMillis(100));
        two.sendNote(1, IntroductionsTest.introduction());
        two.sendNote(1, IntroductionsTest.foundersReply(GROUP, Set.of(1L, 2L)));
        AtomicReference<Throwable> why = new AtomicReference<>();
        cluster.node(1).addObserver(new RaftObserver() {
            @Override
            public void stopped(Optional<Throwable> failure) {
                failure.ifPresent(why::set);
            }
        });
        cluster.loops.runFor(Duration.ofMillis(100));

        Bytes later = Bytes.wrap(new byte[]{3, 0, 0});
        two.send(GROUP, new Message.AppendRequest(2, 1, 9, Generations.BOOTSTRAP,
                List.of(new Entry(9, 2, EntryType.NORMAL, later)), 2));
        cluster.loops.runFor(Duration.ofMillis(100));

        assertThat(why.get()).isInstanceOf(NewerVersionException.class)
                .hasMessageContaining("has version 3, but this program knows version 2");
        assertThat(cluster.journal(1).at().index()).isEqualTo(1);
    }

    @Test
    void aRecordOfALaterFormatIsNotTakenForADamagedOne() throws Exception {
        Cluster cluster = Cluster.of(1);
        cluster.crash(1);
        cluster.disk(1).delete(RECORD);
        try (SlotFile later = SlotFile.open(cluster.disk(1), RECORD, MemberRecord.VERSION + 1,
                MemberRecord.SLOT_BYTES)) {
            later.write(Bytes.utf8("later"));
        }
        assertThatThrownBy(() -> cluster.start(1, GroupStart.NEW))
                .isInstanceOf(WalVersionException.class).hasMessageContaining(RECORD.toString())
                .hasMessageContaining("version 2").hasMessageContaining("version 1");
    }
}
