// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.gossip;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.jangada.network.LoopbackHub;
import io.jangada.network.Network;
import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.VirtualEventLoops;
import io.jangada.raftnode.files.HostFile;
import io.jangada.raftnode.peers.AddressBook;
import io.jangada.raftnode.peers.AddressFile;
import io.jangada.raftnode.peers.Peers;
import io.jangada.raftnode.protocol.internal.Lineage;
import io.jangada.raftnode.protocol.internal.PeerMessage;
import io.jangada.raftnode.protocol.internal.Run;
import io.jangada.wal.WalIdentity;
import io.jangada.wal.disk.DiskFile;
import io.jangada.wal.disk.MemoryDisk;
import io.jangada.wal.internal.SmallFile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ValidGenerationsTest {
    private static final Path DIRECTORY = Path.of("/wal");
    private static final Path FILE = HostFile.RECOVERIES.in(DIRECTORY);
    private static final Lineage RECOVERED = Lineage.NONE.replacedBy(new Lineage.Recovery(1, 1, 5));

    private final MemoryDisk disk = new MemoryDisk();
    private final VirtualEventLoops loops = new VirtualEventLoops(() -> 0);
    private final EventLoop timer = loops.loop("timer", thrown -> {
        throw new IllegalStateException(thrown);
    });

    ValidGenerationsTest() throws IOException {
        disk.createDirectories(DIRECTORY);
    }

    @Test
    void recordSurvivesAnyFlippedBit() throws IOException {
        open(1).learn(7, RECOVERED);

        try (DiskFile file = disk.open(FILE)) {
            for (long offset = 0; offset < file.bytes(); offset++) {
                disk.flipBit(FILE, offset, 3);
                assertThat(open(1).of(7)).isEqualTo(RECOVERED);
                disk.flipBit(FILE, offset, 3);
            }
        }
    }

    @Test
    void recordThatCannotBeReadDoesNotCountAsEmpty() throws IOException {
        open(1).learn(7, RECOVERED);

        assertThatIOException().isThrownBy(() -> open(2)).withMessageContaining("belongs to");
        disk.failReads(1);
        assertThatIOException().isThrownBy(() -> open(1));
        assertThat(open(1).of(7)).isEqualTo(RECOVERED);
    }

    @Test
    void fileAboveTheLimitIsRefused() throws IOException {
        try (DiskFile file = disk.create(FILE)) {
            file.preallocate(SmallFile.BYTES_MAX + 1L);
        }

        assertThatIOException().isThrownBy(() -> open(1))
                .withMessageContaining("the limit is " + SmallFile.BYTES_MAX);
    }

    @Test
    void newsHoldsAtOnceAndIsStoredWhenTheDiskWorksAgain() throws IOException {
        ValidGenerations generations = open(1);
        disk.failWrites(2);

        generations.learn(7, RECOVERED);

        assertThat(generations.of(7)).isEqualTo(RECOVERED);
        loops.runFor(Duration.ofSeconds(3));
        assertThat(open(1).of(7)).isEqualTo(RECOVERED);
    }

    @Test
    void decisionThatIsNotStoredDoesNotHold() throws IOException {
        ValidGenerations generations = open(1);
        disk.failWrites(1);

        assertThatIOException().isThrownBy(() -> generations.decide(7, RECOVERED));

        assertThat(generations.of(7)).isEqualTo(Lineage.NONE);
    }

    @Test
    void noticesTakeTurnsUntilThisRunOfThePeerConfirmsThem() throws IOException {
        ValidGenerations generations = open(1);
        LongStream.rangeClosed(0, RecoveryNotices.NOTICES_MAX)
                .forEach(group -> generations.learn(group, RECOVERED));
        Network network = new LoopbackHub().join(1, Runnable::run);
        var book = new AddressBook(1, network, AddressFile.ofHost(disk, DIRECTORY), Runnable::run);
        var notices = new RecoveryNotices(generations, new Peers(1, network, book, loops.clock()),
                new Run(1, 1));
        Run run = new Run(2, 2);
        long last = RecoveryNotices.NOTICES_MAX;

        List<Long> first = told(notices, run);
        assertThat(first).hasSize(RecoveryNotices.NOTICES_MAX).doesNotContain(last);
        assertThat(told(notices, run)).contains(last);
        first.forEach(
                group -> notices.receive(2, new PeerMessage.LineageKnown(run, group, RECOVERED)));
        notices.receive(2, new PeerMessage.LineageKnown(new Run(1, 2), last, RECOVERED));
        notices.receive(2, new PeerMessage.LineageKnown(run, last, Lineage.NONE));

        assertThat(told(notices, run)).containsExactly(last);
        assertThat(told(notices, new Run(3, 2))).isEqualTo(first);
    }

    private static List<Long> told(RecoveryNotices notices, Run run) {
        List<Long> groups = new ArrayList<>();
        notices.introduced(2, run, notice -> groups.add(((PeerMessage.Superseded) notice).group()));
        return groups;
    }

    private ValidGenerations open(long member) throws IOException {
        return new ValidGenerations(disk, DIRECTORY, new WalIdentity(7, member), Runnable::run,
                timer, _ -> {});
    }
}
