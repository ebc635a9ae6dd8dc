// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.jangada.server.OneMember;
import io.jangada.server.StartException;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.internal.datadir.DataDirectory;
import io.jangada.server.internal.files.FileFaults;
import io.jangada.server.internal.files.Programs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how the import of etcd's data makes and moves its files. */
@Tag("slow")
class ImportFilesTest {
    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it.
    private Path folder;

    /** {@code isOverlay} says whether etcd's member must be copied, because it cannot be renamed. */
    private record Import(EtcdFiles etcd, boolean isOverlay) implements FileFaults.Job {
        @Override
        public void prepare(Path folder) throws Exception {
            etcd.extract(folder);
        }

        @Override
        public void run(Path folder) throws Exception {
            ServerConfig config = etcd.config(folder);
            EtcdImport.run(config);
            // Otherwise the start would go on, and found an empty cluster.
            assertThat(DataDirectory.hasMember(config.dataDir())).as("has a member").isTrue();
        }

        @Override
        public void check(Path folder) throws Exception {
            try (OneMember member = OneMember.start(etcd.config(folder))) {
                EtcdFiles.assertServes(member, 12);
            }
            etcd.assertKept(folder);
            assertThat(folder.resolve("data").toFile().list())
                    .containsExactlyInAnyOrder("member", "member.etcd");
        }

        @Override
        public boolean isFixed(Path path) {
            return isOverlay && path.equals(Path.of("data/member"));
        }
    }

    @Tag("thorough")
    @ParameterizedTest
    @CsvSource({"TOGETHER, true", "APART, false"})
    void nextStartFinishesAfterACrashOrFailureAtAnyCall(EtcdFiles etcd, boolean isOverlay)
            throws Exception {
        FileFaults faults = new FileFaults(new Import(etcd, isOverlay), folder);
        (isOverlay ? faults.sampled() : faults).interruptEachCall();
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs /proc")
    void renamesFollowWindowsRulesAndKeepASecondImportOut() throws Exception {
        Import job = new Import(EtcdFiles.TOGETHER, false);
        job.prepare(folder);

        FileFaults.runWithARival(job, folder);

        assertThat(folder.resolve("data").toFile().list()).containsExactlyInAnyOrder("member",
                "member.etcd");
    }

    @Test
    void logUnderAnotherNameInTheMemberIsImported() throws Exception {
        Import job = new Import(EtcdFiles.RENAMED, false);
        job.prepare(folder);
        job.run(folder);
        job.check(folder);
    }

    /** The import is interrupted when its result is complete. Then etcd runs again, and has other data afterwards. */
    @Test
    void interruptedImportBeginsAgainWhileEtcdHasItsMember() throws Exception {
        Path earlier = EtcdImportTest.extract("restored", folder);
        EtcdImport.run(OneMember.config(earlier).build());
        Import job = new Import(EtcdFiles.TOGETHER, false);
        job.prepare(folder);
        Files.move(earlier.resolve("member"), folder.resolve("data/member.imported"));

        job.run(folder);

        job.check(folder);
    }

    @Test
    void interruptedImportRefusesAnotherWalDir() throws Exception {
        EtcdFiles.APART.extract(folder);
        EtcdImport.run(EtcdFiles.APART.config(folder));
        Files.move(folder.resolve("data/member"), folder.resolve("data/member.imported"));

        assertRefused(EtcdFiles.TOGETHER, "give the same --wal-dir as at the import");
    }

    @ParameterizedTest
    @ValueSource(strings = {"0000000000000002.wal", "0000000000000001-0000000000000002.segments",
        "member", "etcd/0000000000000000-0000000000000000.wal"})
    void filesOfAnEarlierImportInTheWalDirAreRefused(String name) throws Exception {
        EtcdFiles.APART.extract(folder);
        Files.createDirectory(folder.resolve("log/wal/etcd"));
        Files.createFile(folder.resolve("log/wal").resolve(name));

        assertRefused(EtcdFiles.APART, "is left from an earlier import");

        Files.move(folder.resolve("log/wal").resolve(name), folder.resolve("away"));
        new Import(EtcdFiles.APART, false).check(folder);
    }

    private void assertRefused(EtcdFiles etcd, String why) throws Exception {
        Map<Path, Integer> before = EtcdFiles.listing(folder);
        assertThatThrownBy(() -> EtcdImport.run(etcd.config(folder)))
                .isInstanceOf(StartException.class).hasMessageContaining(why);
        assertThat(EtcdFiles.listing(folder)).isEqualTo(before);
    }

    /** Runs only where this process may mount a file system. */
    @ParameterizedTest
    @ValueSource(strings = {"member", "member/wal", "member/snap", "member/snap/db"})
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs mount")
    void mountPointInTheMemberIsRefused(String name) throws Exception {
        folder = Files.createDirectory(folder.resolve("with a space"));
        EtcdFiles.TOGETHER.extract(folder);
        String part = folder.resolve("data").resolve(name).toString();
        assumeTrue(Programs.run("mount", "--bind", part, part),
                "needs the right to mount a file system");
        try {
            assertRefused(EtcdFiles.TOGETHER, name + " is a mount point");
        } finally {
            assertThat(Programs.run("umount", "-l", part)).isTrue();
        }
    }

    @ParameterizedTest
    @CsvSource({"TOGETHER, member", "TOGETHER, member/wal", "TOGETHER, member/snap",
        "TOGETHER, member/snap/db", "RENAMED, member/logs"})
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs symbolic links")
    void linkInTheMemberIsRefused(EtcdFiles etcd, String name) throws Exception {
        etcd.extract(folder);
        Path part = folder.resolve("data").resolve(name);
        Files.createSymbolicLink(part, Files.move(part, folder.resolve("elsewhere")));

        assertRefused(etcd, name + " is a symbolic link to " + folder.resolve("elsewhere"));
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs symbolic links")
    void linkedLogStaysOnItsDiskWithTheAdvisedFlagAndReturnsToEtcd() throws Exception {
        Import job = new Import(EtcdFiles.APART, false);
        job.prepare(folder);
        Path link = Files.createSymbolicLink(folder.resolve("data/member/wal"),
                folder.resolve("log/wal"));
        assertRefused(EtcdFiles.TOGETHER, "set --wal-dir");

        job.check(folder);
        assertThat(link).doesNotExist();
        assertThat(EtcdRollback.run(job.etcd().config(folder), EtcdRollback.Writes.DISCARD))
                .isPresent();

        assertThat(link).isSymbolicLink();
        job.etcd().assertInPlace(folder);
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs symbolic links")
    void walDirThatLeadsIntoTheMemberIsRefused() throws Exception {
        EtcdFiles.TOGETHER.extract(folder);
        Files.createSymbolicLink(folder.resolve("log"), folder.resolve("data/member"));

        assertRefused(EtcdFiles.APART, "set --wal-dir to " + folder.resolve("data/member/wal"));
    }
}
