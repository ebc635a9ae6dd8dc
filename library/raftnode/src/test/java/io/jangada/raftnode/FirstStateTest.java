// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.raftnode.DirectoryGroup.Peer;
import io.jangada.wal.disk.DiskCall;
import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A {@link DirectoryState} begins with existing data. */
class FirstStateTest {
    private final Path home;

    FirstStateTest(@TempDir Path home) {
        this.home = home;
    }

    @Test
    void foundersWithTheSameDataReportNothingAndKeepOneCopy() throws IOException {
        try (var group = found("a", "a", "a")) {
            group.assertAllHave("a");

            for (Peer peer : group.peers) {
                assertThat(peer.node().details().problems()).isEmpty();
                assertThat(DataFiles.in(peer.disk, peer.directory().resolve("snap"))).as("streams")
                        .isEmpty();
            }
        }
    }

    @Tag("slow")
    @Test
    void staleFounderIsReportedUntilTheAdviceHasReplacedItsData() throws IOException {
        try (var group = found("a", "a", "stale")) {
            Peer right = group.peers.get(0);
            Peer stale = group.peers.getLast();
            group.leaveBehind("b");
            group.hub.heal();
            group.pass(5);
            for (Peer peer : group.peers) {
                peer.save();
                peer.restart();
            }
            group.pass(10);
            assertThat(right.problems(GroupProblem.MEMBERS_DIFFER)).contains("than members 3.");
            assertThat(stale.problems(GroupProblem.MEMBERS_DIFFER))
                    .contains("than members 1,2.");

            group.result(right.node().transferLeadership(right.id));
            group.result(right.node().membership().remove(stale.id));
            group.result(stale.host().stop(1));
            stale.host().discard(1);
            stale.start = GroupStart.JOIN;
            stale.start();
            group.result(right.node().membership().addVoter(new Member(stale.id, List.of()),
                    Cluster.LONG));
            group.pass(10);

            group.assertAllHave("a", "b");
            assertThat(group.peers).flatMap(peer -> peer.node().details().problems()).isEmpty();
        }
    }

    @Test
    void recordsThatEndWithTheirOwnChecksumDifferToo() throws IOException {
        try (var group = new DirectoryGroup(home, 0, MemoryDisk::new)) {
            for (Peer peer : List.of(group.add(GroupStart.NEW), group.add(GroupStart.NEW))) {
                CRC32C crc = new CRC32C();
                crc.update((int) peer.id);
                StateWriter data = data(peer, "a");
                Files.write(home.resolve("first" + peer.id).resolve("page"),
                        ByteBuffer.allocate(5).put((byte) peer.id)
                                .putInt(Integer.reverseBytes((int) crc.getValue())).array());
                peer.open().host().create(peer.config(1).build(), 0, data);
                peer.start();
            }
            group.pass(5);

            assertThat(group.leader().problems(GroupProblem.MEMBERS_DIFFER))
                    .contains("a different initial state");
        }
    }

    @Test
    void saveWithoutItsManifestStaysUntilTheManifestIsBack() throws IOException {
        try (var group = found("a")) {
            group.write("b");
            Peer only = group.leader();
            only.stop();
            MemoryDisk before = only.memory().copy();
            Path manifest = Path.of(only.saves().get(0) + ".manifest");
            only.memory().vanish(manifest);
            assertThatThrownBy(() -> only.open().start()).isInstanceOf(IOException.class);

            only.memory().putBack(manifest, before);
            only.restart();

            group.assertAllHave("a", "b");
        }
    }

    @Test
    void partialCopyOfACrashedStartFreesItsSpaceBeforeTheNextCopy() throws IOException {
        try (var group = new DirectoryGroup(home, 0, MemoryDisk::new)) {
            Peer only = group.add(GroupStart.NEW);
            only.open().host().create(only.config(1).build(), 0, data(only, "a"));
            Path partial = only.directory()
                    .resolve("snap/0000000000000001.saves/0000000000000005")
                    .resolve(LineFile.NAME);
            only.disk.create(partial).close();
            List<Path> changes = new ArrayList<>();
            only.memory().faults((call, path) -> {
                if (path.endsWith(partial.getFileName())
                        && (call == DiskCall.CREATE || call == DiskCall.DELETE)) {
                    changes.add(path);
                }
                return Optional.empty();
            });

            only.start();

            group.assertAllHave("a");
            assertThat(changes).hasSizeGreaterThan(1).startsWith(partial);
        }
    }

    @Test
    void creationAfterATrialStartWarns() throws IOException {
        try (var group = new DirectoryGroup(home, 1, MemoryDisk::new);
                LogLines log = new LogLines()) {
            Peer only = group.leader();

            assertThat(only.host().create(only.config(1).build(), 0, data(only, "a"))).isFalse();
            assertThat(log.beginningWith("the initial state passed to RaftHost.create is ignored"))
                    .hasSize(1);
        }
    }

    @Test
    void directoryThatIsMissingOrChangesIsRefused() {
        assertThatThrownBy(() -> DirectoryStateMachine.firstState(home.resolve("typo"))
                .writeTo(OutputStream.nullOutputStream()))
                .hasMessageContaining("typo: the initial state is not a directory");
        assertThatThrownBy(() -> DirectoryStateMachine.firstState(home).writeTo(new OutputStream() {
            @Override
            public void write(int ignored) throws IOException {
                Files.writeString(home.resolve("new"), "data");
            }
        })).hasMessageContaining("changed while the host was reading it");
    }

    private DirectoryGroup found(String... lines) throws IOException {
        var group = new DirectoryGroup(home, 0, MemoryDisk::new);
        Stream.of(lines).forEach(_ -> group.add(GroupStart.NEW));
        for (Peer peer : group.peers) {
            peer.open().host().create(peer.config(1).build(), 0,
                    data(peer, lines[(int) peer.id - 1]));
            peer.start();
        }
        return group;
    }

    private StateWriter data(Peer peer, String line) throws IOException {
        Path first = home.resolve("first" + peer.id);
        new LineFile(Files.writeString(home.resolve("old" + peer.id), line + "\n")).link(first);
        return DirectoryStateMachine.firstState(first);
    }
}
