// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.rocksdb.RocksBackend;
import io.jangada.mvcc.rocksdb.RocksLimits;
import io.jangada.server.OneMember;
import io.jangada.server.Restoration;
import io.jangada.server.StartException;
import io.jangada.server.StoppedMember;
import io.jangada.server.backup.RevisionBump;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.internal.datadir.DataDirectory;
import io.jangada.server.internal.datadir.DirectoryMove;
import io.jangada.server.internal.etcdfiles.SnapshotFile;
import io.jangada.server.internal.etcdfiles.SnapshotRefusedException;
import io.jangada.server.internal.files.FileFaults;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests how a restore makes its files, and what it does with those of an interrupted one. */
@Tag("slow")
class RestoreFilesTest {
    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it.
    private Path folder;

    /** Restores the history of {@code etcd} to the places of its files. */
    private record Restore(EtcdFiles etcd) implements FileFaults.Job {
        @Override
        public void prepare(Path folder) throws Exception {
            Path source = folder.resolve("source");
            etcd.extract(source);
            OneMember.start(etcd.config(source)).close();
            StoppedMember.save(etcd.config(source), Files.createFile(folder.resolve("snapshot")));
            DirectoryMove.delete(source);
            Files.createDirectory(folder.resolve("data"));
            Files.createDirectories(folder.resolve("log/wal"));
        }

        /* Once the member has its name, a repeated restore refuses the directory, and a start takes over. */
        @Override
        public void run(Path folder) throws Exception {
            ServerConfig config = etcd.config(folder);
            if (DataDirectory.hasMember(config.dataDir())) {
                open(config);
            } else {
                Restoration.restore(config, folder.resolve("snapshot"), false, RevisionBump.NONE);
            }
        }

        private static void open(ServerConfig config) throws Exception {
            DataDirectory.open(config.dataDir(), () -> {
                throw new AssertionError("the start founds an empty cluster");
            }).close();
        }

        @Override
        public void checkInterrupted(Path folder) throws Exception {
            ServerConfig config = etcd.config(folder);
            boolean isChanged = !DirectoryMove.contents(config.dataDir()).isEmpty()
                    || !DirectoryMove.contents(config.walDir()).isEmpty();
            if (isChanged && !DataDirectory.hasMember(config.dataDir())) {
                assertThatThrownBy(() -> open(config)).isInstanceOf(StartException.class)
                        .hasMessageContaining("has an unfinished restore");
            }
        }

        @Override
        public void check(Path folder) throws Exception {
            try (OneMember member = OneMember.start(etcd.config(folder))) {
                EtcdFiles.assertServes(member, 12);
            }
        }
    }

    @Tag("thorough")
    @ParameterizedTest
    @EnumSource(names = {"TOGETHER", "APART"})
    void repeatedRestoreFinishesAfterACrashOrFailureAtAnyCall(EtcdFiles etcd) throws Exception {
        new FileFaults(new Restore(etcd), folder).sampled().interruptEachCall();
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs /proc")
    void renamesFollowWindowsRulesAndKeepASecondRestoreOut() throws Exception {
        Restore job = new Restore(EtcdFiles.TOGETHER);
        job.prepare(folder);

        FileFaults.runWithARival(job, folder);

        assertThat(folder.resolve("data").toFile().list()).containsExactlyInAnyOrder("member");
    }

    /** A refused file must not leave the database open. */
    @Tag("thorough")
    @Test
    void sameProcessRestoresAgainAfterARefusedFile() throws Exception {
        Restore job = new Restore(EtcdFiles.TOGETHER);
        job.prepare(folder);
        Path database = Files.createDirectories(folder.resolve("data/member.restoring/member"))
                .resolve("db");
        try (MvccStore store = MvccStore.open(RocksBackend.open(database, RocksLimits.DEFAULT));
                SnapshotFile file = SnapshotFile.open(Files.createFile(folder.resolve("empty")))) {
            assertThatThrownBy(() -> file.restore(store.importHistory(), RevisionBump.NONE))
                    .isInstanceOf(SnapshotRefusedException.class);
        }

        job.run(folder);

        job.check(folder);
    }

    /** The link stands for a mount too: the restore would replace the directory that has it. */
    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs symbolic links")
    void memberWithOnlyALinkToAnEmptyDiskIsRefused() throws Exception {
        Restore job = new Restore(EtcdFiles.TOGETHER);
        job.prepare(folder);
        Path link = Files.createSymbolicLink(
                Files.createDirectories(folder.resolve("data/member")).resolve("wal"),
                Files.createDirectory(folder.resolve("fast")));

        assertThatThrownBy(() -> job.run(folder)).hasMessageContaining("is not empty");

        assertThat(link).isSymbolicLink();
    }

    @Test
    void logThatAMemberHasUsedIsNoRemainsOfARestore() throws Exception {
        Restore job = new Restore(EtcdFiles.APART);
        job.prepare(folder);
        Path log = folder.resolve("log/wal");
        OneMember.start(OneMember.config(folder.resolve("other")).walDir(log).build()).close();
        Files.createDirectory(folder.resolve("data/member.restoring"));
        Map<Path, Integer> before = EtcdFiles.listing(log);

        assertThatThrownBy(() -> job.run(folder)).hasMessageContaining(log + " is not empty");

        assertThat(EtcdFiles.listing(log)).isEqualTo(before);
    }

    @Test
    @EnabledIfSystemProperty(named = "sun.jnu.encoding", matches = "UTF-8", disabledReason = "needs a UTF-8 locale")
    void pathThatRocksDbCannotOpenIsRefusedBeforeAnyWrite() throws Exception {
        ServerConfig config = OneMember.config(folder.resolve("🚀")).build();

        assertThatThrownBy(() -> SnapshotRestore.check(config, RevisionBump.NONE))
                .hasMessageContaining("U+1F680");
        assertThatThrownBy(() -> OneMember.start(config)).hasMessageContaining("U+1F680");
        assertThat(folder).isEmptyDirectory();
    }
}
