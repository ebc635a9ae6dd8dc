// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.raftnode.DirectoryGroup.Peer;
import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** {@link RaftHost#startFrom} replaces the save of a {@link DirectoryState} only if an earlier attempt has left it. */
@Tag("slow")
class ExportOverSavesTest {
    private final Path home;

    @AutoClose
    private final DirectoryGroup own;

    /** What has happened to an exported group after its first write. */
    enum Past {
        NOTHING, SECOND_WRITE, RECOVERED, RECOVERED_AND_FAILED
    }

    ExportOverSavesTest(@TempDir Path home) throws IOException {
        this.home = home;
        own = group("own");
    }

    @Test
    void initialStateWithoutItsLogIsKept() throws IOException {
        Peer only = own.add(GroupStart.NEW).open();
        Path first = home.resolve("first");
        new LineFile(Files.writeString(home.resolve("old"), "imported\n")).link(first);
        only.host().create(only.config(1).build(), 0, DirectoryStateMachine.firstState(first));
        only.start();
        own.write("acknowledged");

        assertSaveOutlastsItsLog(only, export(Past.NOTHING, only));
    }

    /* The first recoveries of two unrelated groups have the same position. */
    @ParameterizedTest
    @EnumSource(names = {"NOTHING", "RECOVERED"})
    void recoveredSaveWithoutItsLogIsKept(Past past) throws IOException {
        Peer survivor = run(own, 7, Past.RECOVERED);

        assertSaveOutlastsItsLog(survivor, export(past, survivor));
    }

    @Test
    void anotherExportReplacesTheSaveOfAFailedRestore() throws IOException {
        Peer only = afterAFailedRestore();

        startFrom(export(Past.NOTHING, only), only);

        assertThat(only.state.lines()).containsExactly(Past.NOTHING.name());
    }

    @Test
    void refusedStartDoesNotPreventTheRetry() throws IOException {
        Peer only = own.add(GroupStart.NEW).open();
        Path export = export(Past.NOTHING, only);
        failToLoad(export, only);
        assertThatThrownBy(only::start).hasMessageContaining("do not match");

        startFrom(export, only);

        assertThat(only.state.lines()).containsExactly(Past.NOTHING.name());
    }

    /* An operator may have put that save back. */
    @Test
    void markDoesNotCoverALaterSaveThanTheExportHas() throws IOException {
        Peer only = own.add(GroupStart.NEW).open();
        failToLoad(export(Past.SECOND_WRITE, only), only);

        assertKeepsItsSave(only, export(Past.NOTHING, only));
    }

    @Test
    void emptySaveIsNotInTheWay() throws IOException {
        Peer only = own.add(GroupStart.NEW).open();
        only.start();
        only.stop();
        only.loseLog();

        startFrom(export(Past.NOTHING, only), only.open());

        assertThat(only.state.lines()).containsExactly(Past.NOTHING.name());
    }

    /* Releases up to 0.6.0 do not mark a restore. */
    @Test
    void unmarkedLeftoversNeedADestruction() throws IOException {
        Peer only = afterAFailedRestore();
        only.disk.delete(only.saves().get(0).resolveSibling("restoring"));
        Path export = export(Past.NOTHING, only);
        assertThatThrownBy(() -> startFrom(export, only)).hasMessageContaining("destroy the group");

        only.host().destroy(1);
        Files.delete(only.state.file);
        startFrom(export, only);

        assertThat(only.state.lines()).containsExactly(Past.NOTHING.name());
    }

    private Peer afterAFailedRestore() throws IOException {
        Peer only = own.add(GroupStart.NEW).open();
        Path failing = export(Past.RECOVERED_AND_FAILED, only);
        assertThatThrownBy(() -> startFrom(failing, only)).hasMessageContaining("as asked");
        assertThat(only.saves()).isNotEmpty();
        only.stop();
        return only.open();
    }

    private static void failToLoad(Path export, Peer peer) throws IOException {
        peer.state.beforeLoad = _ -> {
            throw new IOException("as asked");
        };
        assertThatThrownBy(() -> startFrom(export, peer)).hasMessageContaining("as asked");
        peer.state.beforeLoad = _ -> {};
        peer.stop();
        peer.open();
    }

    private static void assertSaveOutlastsItsLog(Peer peer, Path export) throws IOException {
        peer.stop();
        peer.loseLog();
        assertKeepsItsSave(peer.open(), export);
    }

    /* The second call shows that a refusal has set no mark. */
    private static void assertKeepsItsSave(Peer peer, Path export) throws IOException {
        List<Path> saves = peer.saves();
        for (int call = 1; call <= 2; call++) {
            assertThatThrownBy(() -> startFrom(export, peer))
                    .hasMessageContaining("may be the last copy");
        }
        assertThat(peer.saves()).isNotEmpty().isEqualTo(saves);
    }

    private static void startFrom(Path export, Peer peer) throws IOException {
        peer.host().startFrom(export, peer.config(1).build(), peer.machine());
    }

    /* Exports a group of another cluster to the disk of the target. */
    private Path export(Past past, Peer target) throws IOException {
        try (DirectoryGroup other = group(past.name())) {
            Peer leader = run(other, 8, past);
            Path export = home.resolve(past + ".export");
            other.result(leader.node().export(export));
            target.memory().putBack(export, leader.memory());
            return export;
        }
    }

    private DirectoryGroup group(String name) throws IOException {
        return new DirectoryGroup(Files.createDirectory(home.resolve(name)), 0, MemoryDisk::new);
    }

    private static Peer run(DirectoryGroup group, long clusterId, Past past) throws IOException {
        boolean isRecovered = past == Past.RECOVERED || past == Past.RECOVERED_AND_FAILED;
        while (group.peers.size() < (isRecovered ? 3 : 1)) {
            group.add(GroupStart.NEW).clusterId = clusterId;
        }
        for (Peer peer : group.peers) {
            peer.open().start();
        }
        group.write(past.name());
        Peer leader = group.leader();
        if (past == Past.SECOND_WRITE) {
            group.write("second");
        }
        if (isRecovered) {
            recoverAlone(group, leader);
        }
        if (past == Past.RECOVERED_AND_FAILED) {
            group.result(group.propose("fail"));
        }
        return leader;
    }

    private static void recoverAlone(DirectoryGroup group, Peer survivor) throws IOException {
        group.peers.stream().filter(peer -> peer != survivor).forEach(Peer::stop);
        group.peers.retainAll(List.of(survivor));
        group.pass(10);
        RecoveryPlan plan = group.result(survivor.node().planRecovery());
        group.result(survivor.host().stop(1));
        survivor.host().recover(plan);
        survivor.start();
        group.pass(3);
    }
}
