// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.jangada.api.etcd.AuthGrpc;
import io.jangada.api.etcd.AuthRoleAddRequest;
import io.jangada.api.etcd.CompactionRequest;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.LeaseGrantRequest;
import io.jangada.api.etcd.LeaseGrpc;
import io.jangada.api.etcd.PutRequest;
import io.jangada.server.OneMember;
import io.jangada.server.StartException;
import io.jangada.server.backup.RevisionBump;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.internal.datadir.DirectoryMove;
import io.jangada.server.internal.files.FileFaults;
import io.jangada.server.internal.restore.EtcdRollback.Writes;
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
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class EtcdRollbackTest {
    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it.
    private Path folder;

    /** Takes back a member that has accepted one put since the import. {@code kept} is the name of its new directory. */
    private record Rollback(EtcdFiles etcd, String kept) implements FileFaults.Job {
        Rollback(EtcdFiles etcd) {
            this(etcd, "member.jangada");
        }

        @Override
        public void prepare(Path folder) throws Exception {
            etcd.extract(folder);
            importAndPut(folder);
        }

        void importAndPut(Path folder) throws Exception {
            try (OneMember member = OneMember.start(etcd.config(folder))) {
                var _ = KVGrpc.newBlockingStub(member.channel())
                        .put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build());
            }
        }

        @Override
        public void run(Path folder) throws Exception {
            EtcdRollback.run(etcd.config(folder), Writes.DISCARD);
        }

        /* A start must not serve a member whose files are partly gone. */
        @Override
        public void checkInterrupted(Path folder) throws Exception {
            if (Files.exists(folder.resolve("data/member.returning"))) {
                assertThatThrownBy(() -> EtcdImport.run(etcd.config(folder)))
                        .hasMessageContaining("run jangada back-to-etcd again");
            }
        }

        @Override
        public void check(Path folder) throws Exception {
            etcd.assertInPlace(folder);
            ImportPlaces places = ImportPlaces.of(etcd.config(folder));
            Path data = places.dataDir().resolve(kept);
            Path log = places.isLogApart()
                    ? places.walDir().resolve(kept)
                    : places.logIn(data.resolve("member"));
            try (OneMember member = OneMember.start(OneMember.config(data).walDir(log).build())) {
                EtcdFiles.assertServes(member, 13);
            }
        }
    }

    @Tag("thorough")
    @ParameterizedTest
    @CsvSource({"TOGETHER", "APART"})
    void repeatedCallFinishesAfterACrashOrFailureAtAnyCall(EtcdFiles etcd) throws Exception {
        new FileFaults(new Rollback(etcd), folder).interruptEachCall();
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs /proc")
    void renamesFollowWindowsRulesAndKeepASecondRollbackOut() throws Exception {
        Rollback job = new Rollback(EtcdFiles.TOGETHER);
        job.etcd().extract(folder);
        EtcdImport.run(job.etcd().config(folder));

        FileFaults.runWithARival(job, folder);

        assertThat(folder.resolve("data").toFile().list()).containsExactlyInAnyOrder("member",
                "member.jangada");
    }

    @ParameterizedTest
    @EnumSource
    void importAndRollbackCanBeRepeated(EtcdFiles etcd) throws Exception {
        ServerConfig config = etcd.config(folder);
        Rollback first = new Rollback(etcd);
        first.prepare(folder);
        assertThat(EtcdRollback.run(config, Writes.DISCARD))
                .contains(folder.resolve("data/member.jangada"));
        assertThat(EtcdRollback.run(config, Writes.DISCARD)).isEmpty();

        first.importAndPut(folder);
        assertThat(EtcdRollback.run(config, Writes.DISCARD))
                .contains(folder.resolve("data/member.jangada-2"));

        first.check(folder);
        new Rollback(etcd, "member.jangada-2").check(folder);
    }

    @ParameterizedTest
    @ValueSource(strings = {"key", "lease", "role"})
    void writeSinceTheImportIsRefused(String kind) throws Exception {
        EtcdFiles.APART.extract(folder);
        ServerConfig config = EtcdFiles.APART.config(folder);
        try (OneMember member = OneMember.start(config)) {
            Channel channel = member.channel();
            var _ = switch (kind) {
                case "key" -> KVGrpc.newBlockingStub(channel)
                        .put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build());
                case "lease" -> LeaseGrpc.newBlockingStub(channel)
                        .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(3_600).build());
                default -> AuthGrpc.newBlockingStub(channel)
                        .roleAdd(AuthRoleAddRequest.newBuilder().setName("new").build());
            };
        }

        assertRefused(config, "has accepted writes to keys, leases or users");
    }

    /** The import has left some of etcd's own writes in the log. */
    @Test
    void memberThatHasOnlyServedReadsAndCompactedNeedsNoFlag() throws Exception {
        EtcdFiles.TOGETHER.extract(folder);
        ServerConfig config = EtcdFiles.TOGETHER.config(folder);
        OneMember.start(config).close();
        try (OneMember member = OneMember.start(config)) {
            EtcdFiles.assertServes(member, 12);
            var _ = KVGrpc.newBlockingStub(member.channel())
                    .compact(CompactionRequest.newBuilder().setRevision(12).build());
        }

        assertThat(EtcdRollback.run(config, Writes.REFUSE)).isPresent();

        EtcdFiles.TOGETHER.assertInPlace(folder);
    }

    /** The restored member has the ID of the imported one, and terms that are no higher than etcd's. */
    @Test
    void memberThatWasRestoredBesideEtcdsDataIsRefused() throws Exception {
        EtcdFiles.TOGETHER.extract(folder);
        ServerConfig config = EtcdFiles.TOGETHER.config(folder);
        EtcdImport.run(config);
        Path data = folder.resolve("data");
        Path restored = folder.resolve("restored");
        String peerUrlOfEtcd = "http://127.0.0.1:31380";
        SnapshotRestore.run(
                OneMember.config(restored).initialAdvertisePeerUrls(peerUrlOfEtcd)
                        .initialCluster("m=" + peerUrlOfEtcd).build(),
                data.resolve("member.etcd/snap/db"), true, RevisionBump.NONE);
        DirectoryMove.delete(data.resolve("member"));
        Files.move(restored.resolve("member"), data.resolve("member"));

        assertRefused(config, "origin is not that import");
    }

    @Test
    void memberWithoutItsLogIsRefused() throws Exception {
        Rollback job = new Rollback(EtcdFiles.TOGETHER);
        job.prepare(folder);
        for (Path file : DirectoryMove.contents(folder.resolve("data/member/wal"))) {
            Files.delete(file);
        }

        assertRefused(job.etcd().config(folder), "may have accepted writes");
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs symbolic links")
    void linkInTheMemberIsRefused() throws Exception {
        EtcdFiles.TOGETHER.extract(folder);
        EtcdImport.run(EtcdFiles.TOGETHER.config(folder));
        Path database = folder.resolve("data/member/db");
        Files.createSymbolicLink(database, Files.move(database, folder.resolve("elsewhere")));

        assertRefused(EtcdFiles.TOGETHER.config(folder), "which the rollback cannot replace");
    }

    @Test
    void runningMemberIsRefused() throws Exception {
        EtcdFiles etcd = EtcdFiles.TOGETHER;
        etcd.extract(folder);
        try (OneMember member = OneMember.start(etcd.config(folder))) {
            assertThatThrownBy(() -> EtcdRollback.run(etcd.config(folder), Writes.DISCARD))
                    .hasMessageContaining("is in use by another process");
            EtcdFiles.assertServes(member, 12);
        }
        etcd.assertKept(folder);
    }

    @Test
    void missingOrWrongWalDirIsRefused() throws Exception {
        EtcdFiles.APART.extract(folder);
        EtcdImport.run(EtcdFiles.APART.config(folder));
        assertRefused(EtcdFiles.TOGETHER.config(folder), "give the same --wal-dir");

        Path other = Files.createDirectory(folder.resolve("other"));
        Files.move(EtcdImportTest.extract("three", folder).resolve("m1/member/wal"),
                other.resolve("etcd"));
        assertRefused(OneMember.config(folder.resolve("data")).walDir(other).build(),
                other.toString());
    }

    @Test
    void missingDataOfEtcdIsRefused() throws Exception {
        ServerConfig config = EtcdFiles.TOGETHER.config(folder);
        assertRefused(config, "there is no member in");
        EtcdFiles.TOGETHER.extract(folder);
        EtcdImport.run(config);

        Files.delete(folder.resolve("data/member.etcd/snap/db"));
        assertRefused(config, "there is no file");
        DirectoryMove.delete(folder.resolve("data/member.etcd"));
        assertRefused(config, "etcd's original data is not in");
    }

    private void assertRefused(ServerConfig config, String why) throws Exception {
        Map<Path, Integer> before = EtcdFiles.listing(folder);
        assertThatThrownBy(() -> EtcdRollback.run(config, Writes.REFUSE))
                .isInstanceOf(StartException.class)
                .hasMessageContaining(why);
        assertThat(EtcdFiles.listing(folder)).isEqualTo(before);
    }

    /** etcd was started between the last two steps, and has made a new member. */
    @Test
    void memberThatAppearedDuringTheRollbackIsNotOverwritten() throws Exception {
        Rollback job = new Rollback(EtcdFiles.TOGETHER);
        job.prepare(folder);
        job.run(folder);
        Files.move(folder.resolve("data/member"), folder.resolve("data/member.returning"));
        EtcdFiles.TOGETHER.extract(folder);

        assertRefused(job.etcd().config(folder), "move one of them away");

        Files.move(folder.resolve("data/member"), folder.resolve("away"));
        job.run(folder);
        job.check(folder);
    }

    @Test
    void logOfAnEarlierRollbackIsRefusedUntilItIsMovedAway() throws Exception {
        Rollback job = new Rollback(EtcdFiles.APART);
        job.prepare(folder);
        Path earlier = Files.createDirectory(folder.resolve("log/wal/member.jangada"));
        Files.createFile(earlier.resolve("0000000000000001.wal"));
        assertRefused(job.etcd().config(folder), "an earlier rollback: move it out of --wal-dir");

        Files.move(earlier, folder.resolve("away"));
        job.run(folder);
        job.check(folder);
    }

    @Tag("thorough")
    @Test
    void memberOfAnEarlierImportIsRefusedUntilItIsEmptied() throws Exception {
        try (Machines machines = new Machines(folder.resolve("cluster"), 3)) {
            machines.writeEtcd();
            machines.serve(0, 1, 2);
            machines.put(2, "a", "abandoned");
            machines.stop(0, 1, 2);
            assertThat(EtcdRollback.run(machines.config(0), Writes.DISCARD)).isPresent();
            assertThat(EtcdRollback.run(machines.config(1), Writes.DISCARD)).isPresent();
            machines.serve(0, 1);

            machines.start(2);

            machines.awaitRefusal(2, "belong to different imports from etcd");
            machines.put(0, "b", "kept");
            machines.stop(2);
            machines.wipe(2);
            machines.join(2);
            assertThat(machines.values(2)).containsExactly("kept");
        }
    }
}
