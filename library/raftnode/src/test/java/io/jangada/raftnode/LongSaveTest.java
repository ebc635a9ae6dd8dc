// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.DirectoryGroup.Peer;
import io.jangada.wal.disk.FileDisk;
import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The save of a {@link DirectoryState} takes a minute. */
@Tag("slow")
class LongSaveTest {
    private final Path home;

    LongSaveTest(@TempDir Path home) {
        this.home = home;
    }

    @Test
    void theSaveHoldsNoApplyThreadAndIsNoHang() throws IOException {
        try (var group = new DirectoryGroup(home, 1, MemoryDisk::new)) {
            Peer only = group.leader();
            var other = only.host().start(only.config(2).build(),
                    new DirectoryStateMachine<>(new LineFile(home.resolve("other"))));
            group.write("a");
            only.state.afterSave = _ -> {
                assertThat(group.loops.current()).isEqualTo("background");
                var proposal = group.propose("b");
                var read = only.node().read(Consistency.LINEARIZABLE);
                group.pass(60);
                assertThat(proposal.getNow(null)).isInstanceOf(ProposalResult.Unknown.class);
                assertThat(read.getNow(null)).isInstanceOf(ReadResult.Refused.class);
                assertThat(only.state.lines()).containsExactly("a");
                assertThat(only.node().details().problems()).isEmpty();
                assertThat(group.result(other.propose(Bytes.utf8("x"))))
                        .isInstanceOf(ProposalResult.Applied.class);
                group.result(other.takeSnapshot());
            };
            only.save();
            group.assertAllHave("a", "b");
        }
    }

    @Test
    void theLeaderSavesAfterItsFollowersAndHandsOver() throws IOException {
        try (var group = new DirectoryGroup(home, 3, MemoryDisk::new)) {
            Peer first = group.leader();
            group.pass(1);
            group.peers.forEach(peer -> peer.delay = Duration.ofMinutes(1));
            for (int i = 0; i < DirectoryGroup.SNAPSHOT_COUNT; i++) {
                group.write("a");
            }
            int stalledSeconds = 0;
            for (int second = 0; second < 130; second++) {
                var read = group.leader().node().read(Consistency.LINEARIZABLE);
                group.pass(1);
                stalledSeconds += read.getNow(null) instanceof ReadResult.Ready ? 0 : 1;
            }
            assertThat(stalledSeconds).isBetween(1, 6);
            assertThat(first.leads()).isFalse();
            assertThat(group.peers).allMatch(peer -> peer.state.saveCount == 1);
        }
    }

    @Test
    void aLeaderThatSavesForANewMemberStays() throws IOException {
        try (var group = new DirectoryGroup(home, 3, MemoryDisk::new)) {
            Peer leader = group.leader();
            group.write("a");
            leader.state.afterSave = _ -> {
                group.pass(60);
                var proposal = group.peers.get((int) leader.id % 3).node()
                        .propose(Bytes.utf8("b"));
                assertThat(group.result(proposal)).isInstanceOf(ProposalResult.Applied.class);
            };
            group.add(GroupStart.JOIN).open().start();
            group.result(leader.node().membership().addLearner(new Member(4, List.of())));
            group.assertAllHave("a", "b");
            assertThat(leader.leads()).isTrue();
            assertThat(leader.failures).isEmpty();
        }
    }

    @Test
    void aSaveThatOutlivesItsHostDoesNotCount() throws IOException {
        try (var group = new DirectoryGroup(home, 1, FileDisk::new)) {
            Peer only = group.leader();
            group.write("a");
            only.state.afterSave = directory -> {
                var closed = only.host().closeAsync();
                group.pass(10);
                assertThat(closed).isNotDone();
                only.open().start();
                Files.createDirectories(directory);
            };
            assertThatThrownBy(only::save).isInstanceOf(CompletionException.class);
            group.write("b");
            only.restart();
            group.assertAllHave("a", "b");
        }
    }

    @Test
    void aSaveThatARestoreOvertakesDoesNotCount() throws IOException {
        try (var group = new DirectoryGroup(home, 3, MemoryDisk::new)) {
            group.write("a");
            Peer lagging = group.leaveBehind("b");
            lagging.state.afterSave = _ -> lagging.delay = Duration.ofMinutes(1);
            var late = lagging.node().takeSnapshot();
            group.pass(1);
            lagging.delay = Duration.ZERO;
            group.assertAllHave("a", "b");
            List<Path> both = lagging.saves();
            group.result(late);
            assertThat(lagging.saves()).containsExactly(both.get(1));
        }
    }
}
