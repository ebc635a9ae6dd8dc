// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static io.jangada.raftnode.GroupStart.JOIN;
import static io.jangada.raftnode.GroupStart.NEW;
import static io.jangada.raftnode.Hosts.config;
import static io.jangada.raftnode.Hosts.member;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.Message;
import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A group is destroyed, and its number is used again. In virtual time. */
class GroupDestroyTest {
    @Test
    void oldLeaderThatWasAwayCannotHarmTheNextGeneration() throws IOException {
        Hosts hosts = new Hosts(3);
        hosts.begin(1, 1, 2, 3);
        hosts.lead(3, 1);
        hosts.write(3, 1, "old");
        hosts.destroy(1, 1, 2);
        hosts.start(1, config(1, NEW, 1, 2, 3));
        hosts.start(2, config(1, NEW, 1, 2, 3));
        hosts.lead(1, 1);
        hosts.write(2, 1, "new");
        hosts.pause();
        hosts.awaitLines(1, 1, "new");
        hosts.awaitLines(3, 1, "old");

        hosts.destroy(1, 3);
        hosts.start(3, config(1, JOIN, 1, 2, 3));

        hosts.awaitLines(3, 1, "new");
        hosts.lead(3, 1);
        assertThat(hosts.host(3).groups()).extracting(HostedGroup::generation).containsExactly(1);
        assertThat(hosts.removals).isEmpty();
    }

    @Test
    void delayedMessagesOfEarlierGenerationsChangeNothing() throws IOException {
        Hosts hosts = new Hosts(3);
        List<Message> sent = new ArrayList<>();
        hosts.cluster.overhears = sent::add;
        for (int generation = 0; generation < 3; generation++) {
            List<Message> delayed = List.copyOf(sent);
            hosts.begin(1, 1, 2, 3);
            long term = hosts.lead(1, 1).status().term();

            delayed.forEach(message -> hosts.host(message.from()).network().send(1, message));
            hosts.write(2, 1, "line" + generation);

            hosts.awaitLines(3, 1, "line" + generation);
            assertThat(hosts.node(1, 1).status().term()).isEqualTo(term);
            hosts.destroy(1, 1, 2, 3);
        }
    }

    /** Only members 1 and 2 have the entry. With the vote of the emptied member 2, member 3 would lead without it. */
    @ParameterizedTest
    @ValueSource(strings = {"NEW", "JOIN"})
    void memberThatAloneDestroyedTheGroupDoesNotVoteInIt(GroupStart how) throws IOException {
        Hosts hosts = new Hosts(3);
        hosts.begin(1, 1, 2, 3);
        hosts.lead(1, 1);
        hosts.crash(3);
        hosts.write(1, 1, "acknowledged");
        hosts.crash(1);
        hosts.destroy(1, 2);
        hosts.crash(2);
        hosts.open(2);
        hosts.open(3);
        List<Message> sent = new ArrayList<>();
        hosts.cluster.overhears = sent::add;

        hosts.start(2, config(1, how, 1, 2, 3));
        hosts.startStored(3);
        hosts.pause();

        assertThat(sent).isNotEmpty().noneMatch(
                message -> message instanceof Message.VoteResponse vote && vote.granted());
        hosts.open(1);
        hosts.startStored(1);
        hosts.awaitLines(3, 1, "acknowledged");
    }

    @Test
    void numberIsUsedAgainOnOtherHosts() throws IOException {
        Hosts hosts = new Hosts(3);
        hosts.begin(1, 1, 2);
        hosts.write(1, 1, "old");
        hosts.stop(2, 1);
        GroupConfig next = config(1, NEW, 2, 3);
        assertThatIllegalArgumentException().isThrownBy(() -> hosts.host(2).create(next, 7))
                .withMessageContaining("destroy it first");
        hosts.destroy(1, 2);

        for (long id = 2; id <= 3; id++) {
            assertThat(hosts.host(id).create(next, 7)).isTrue();
            hosts.startStored(id);
        }

        hosts.write(2, 1, "new");
        hosts.awaitLines(3, 1, "new");
    }

    @Test
    void joiningMemberIgnoresGenerationsBeforeTheGivenOne() throws IOException {
        Hosts hosts = new Hosts(3);
        hosts.cluster.waivesFounders = true;
        hosts.start(1, config(1, NEW, 1, 2, 3));
        hosts.start(2, config(1, NEW, 1, 2, 3));
        hosts.write(1, 1, "old");

        hosts.host(3).create(config(1, JOIN, 1, 2, 3), 1);
        hosts.start(3, config(1, JOIN, 1, 2, 3));
        hosts.pause();

        assertThat(hosts.journal(3, 1).lines()).isEmpty();
        hosts.write(1, 1, "undisturbed");
    }

    @Test
    void generationsHaveALimit() throws IOException {
        Hosts hosts = new Hosts(1);
        assertThat(hosts.host(1).create(config(1, NEW, 1), 20_000)).isTrue();
        hosts.startStored(1);
        hosts.write(1, 1, "one");
        hosts.destroy(1, 1);

        assertThatIllegalArgumentException().isThrownBy(() -> hosts.begin(1, 1))
                .withMessage("generation is 20001, must be between 0 and 20000");
    }

    @Test
    void stateThatTheApplicationHasNotDeletedIsRefused() throws IOException {
        Hosts hosts = new Hosts(1);
        Journal kept = new Journal().keepState();
        hosts.start(1, config(1, NEW, 1), kept);
        hosts.write(1, 1, "old");
        hosts.destroy(1, 1);

        assertThatIOException().isThrownBy(() -> hosts.start(1, config(1, NEW, 1), kept))
                .withMessageContaining("move that state away");

        hosts.begin(1, 1);
        hosts.write(1, 1, "new");
        hosts.awaitLines(1, 1, "new");
    }

    @Test
    void crashAtAnyStepLeavesTheGroupWholeOrDestroyed() throws IOException {
        Set<Boolean> outcomes = new HashSet<>();
        boolean hasCrashed = true;
        for (int step = 0; hasCrashed; step++) {
            Hosts hosts = stoppedGroupWithFiles();
            MemoryDisk disk = hosts.cluster.disk(1);
            disk.crashAt(disk.operations() + step);
            try {
                hosts.host(1).destroy(1);
            } catch (IOException failed) {
                assertThat(disk.isCrashed()).as("%s", failed).isTrue();
            }
            hasCrashed = disk.isCrashed();
            hosts.crash(1);

            boolean isDestroyed = hosts.open(1).groups().isEmpty();

            outcomes.add(isDestroyed);
            assertThat(DataFiles.in(disk, Path.of("/member/snap")).isEmpty())
                    .isEqualTo(isDestroyed);
            assertThat(disk.exists(Path.of("/member/peers/1.peers"))).isEqualTo(!isDestroyed);
            hosts.begin(1, 1);
            hosts.write(1, 1, "last");
            assertThat(hosts.journal(1, 1).lines()).hasSize(isDestroyed ? 1 : 13);
        }
        assertThat(outcomes).hasSize(2);
    }

    @Test
    void tombstoneOutlivesTheSegmentsOfItsGroup() throws IOException {
        Hosts hosts = new Hosts(1);
        hosts.begin(1, 1);
        hosts.begin(2, 1);
        hosts.write(1, 1, "old");
        hosts.destroy(1, 1);
        for (int i = 0; i < 40; i++) {
            hosts.write(1, 2, "x".repeat(8_000));
        }
        hosts.crash(1);
        assertThat(hosts.cluster.disk(1).list(Path.of("/member/wal")))
                .noneMatch(name -> name.contains("0001."));

        hosts.open(1);
        hosts.begin(1, 1);

        assertThat(hosts.host(1).groups()).extracting(HostedGroup::generation).containsExactly(1,
                0);
    }

    @Test
    void lateTasksOfTheGroupLeaveNoFile() throws IOException {
        Hosts hosts = new Hosts(2);
        hosts.begin(1, 1, 2);
        RaftNode<Integer> leader = hosts.lead(1, 1);
        hosts.cluster.stalls.backgroundBeginsAfter(Duration.ofSeconds(3));
        hosts.done(leader.membership().update(member(1), Bytes.EMPTY));
        hosts.done(leader.membership().remove(2));

        hosts.destroy(1, 1);
        hosts.pause();

        assertThat(hosts.cluster.disk(1).list(Path.of("/member/peers")))
                .containsExactly("host.peers");
    }

    private static Hosts stoppedGroupWithFiles() throws IOException {
        Hosts hosts = new Hosts(1);
        hosts.begin(1, 1);
        for (int i = 0; i < 12; i++) {
            hosts.write(1, 1, "line");
        }
        hosts.done(hosts.node(1, 1).membership().update(member(1), Bytes.EMPTY));
        hosts.stop(1, 1);
        return hosts;
    }
}
