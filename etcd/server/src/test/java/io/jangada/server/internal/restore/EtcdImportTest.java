// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.jangada.api.etcd.AuthGrpc;
import io.jangada.api.etcd.AuthUserGetRequest;
import io.jangada.api.etcd.ClusterGrpc;
import io.jangada.api.etcd.HashKVRequest;
import io.jangada.api.etcd.HashKVResponse;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.LeaseGrpc;
import io.jangada.api.etcd.LeaseLeasesRequest;
import io.jangada.api.etcd.MaintenanceGrpc;
import io.jangada.api.etcd.Member;
import io.jangada.api.etcd.MemberListRequest;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.harness.FreePorts;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.HardState;
import io.jangada.raftnode.AppliedState;
import io.jangada.server.EtcdServer;
import io.jangada.server.OneMember;
import io.jangada.server.StartException;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.internal.datadir.DataDirectory;
import io.jangada.server.internal.etcdfiles.EtcdLog;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the import of etcd's data. etcd 3.7.1 wrote the directories, and the expected hashes are its own. */
@Tag("slow")
class EtcdImportTest {
    private static final ByteString ALL = ByteString.copyFrom(new byte[1]);
    /** The offset of the last entry, a put, in the log of the killed member. */
    private static final int LAST_ENTRY_AT = 2_448;
    private static final String LOG = "0000000000000000-0000000000000000.wal";

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it.
    private Path folder;

    /** Extracts the directory {@code name} into {@code folder}, as etcd left it. */
    static Path extract(String name, Path folder) throws IOException {
        try (InputStream packed = EtcdImportTest.class
                .getResourceAsStream("/etcd/" + name + ".zip");
                ZipInputStream in = new ZipInputStream(Objects.requireNonNull(packed))) {
            for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
                Path file = folder.resolve(name).resolve(entry.getName());
                Files.createDirectories(Objects.requireNonNull(file.getParent()));
                Files.copy(in, file);
            }
        }
        return folder.resolve(name);
    }

    private static HashKVResponse hash(OneMember of) {
        return MaintenanceGrpc.newBlockingStub(of.channel())
                .hashKV(HashKVRequest.getDefaultInstance());
    }

    private static String contents(OneMember of) {
        RangeResponse all = KVGrpc.newBlockingStub(of.channel())
                .range(RangeRequest.newBuilder().setKey(ALL).setRangeEnd(ALL).build());
        return all.getKvsList().stream()
                .map(one -> one.getKey().toStringUtf8() + "=" + one.getValue().toStringUtf8())
                .collect(Collectors.joining(" "));
    }

    private static void assertRestored(OneMember member) {
        assertThat(contents(member)).isEqualTo("k1=v1 k3=v3 k4=v4 k5=v5 leased=x");
        assertThat(hash(member).getHashRevision()).isEqualTo(8);
        assertThat(hash(member).getHash()).isEqualTo(1_108_841_400);
    }

    @Test
    void dataRestoredByEtcdutlStarts() throws Exception {
        Path data = extract("restored", folder);
        byte[] database = Files.readAllBytes(data.resolve("member/snap/db"));
        // As in etcd, a restored member ignores the checks of a first start.
        ServerConfig config = OneMember.config(data).initialCluster("other=http://127.0.0.1:9")
                .build();
        try (OneMember member = OneMember.start(config)) {
            assertRestored(member);
            // etcd assigns these IDs for this peer URL and token.
            var identity = DataDirectory.Identity.of(OneMember.config(data).build());
            assertThat(hash(member).getHeader().getClusterId()).isEqualTo(identity.clusterId());
            assertThat(hash(member).getHeader().getMemberId()).isEqualTo(identity.memberId());
            assertThat(LeaseGrpc.newBlockingStub(member.channel())
                    .leaseLeases(LeaseLeasesRequest.getDefaultInstance()).getLeasesCount())
                    .isEqualTo(1);
            assertThat(put(member)).isEqualTo(9);
        }
        try (DataDirectory imported = DataDirectory.open(data,
                () -> DataDirectory.Identity.of(config))) {
            assertThat(imported.identity().origin().isNewCluster()).as("a restored origin")
                    .isTrue();
        }
        assertThat(data.resolve("member/snap/db")).doesNotExist();
        assertThat(data.resolve("member/identity")).as("what start scripts test for")
                .isRegularFile();
        assertThat(data.resolve("member.etcd/snap/db")).hasBinaryContent(database);
        assertThat(data.resolve("member.etcd/wal").resolve(LOG)).exists();
        assertThat(data.resolve("member.importing")).doesNotExist();
        try (OneMember again = OneMember.start(config)) {
            assertThat(put(again)).isEqualTo(10);
        }
    }

    private static long put(OneMember member) {
        return KVGrpc.newBlockingStub(member.channel()).put(PutRequest.newBuilder().setKey(ALL)
                .build()).getHeader().getRevision();
    }

    @Test
    void raisedRevisionIsImported() throws Exception {
        try (OneMember member = OneMember.start(extract("raised", folder))) {
            assertThat(put(member)).isEqualTo(1_009);
            assertThatThrownBy(() -> KVGrpc.newBlockingStub(member.channel())
                    .range(RangeRequest.newBuilder().setKey(ALL).setRevision(8).build()))
                    .hasMessageContaining("required revision has been compacted");
        }
    }

    /** The database lacks the last eight entries of the log: puts, a transaction and a lease. */
    @Test
    void importKeepsAllWritesOfAKilledEtcd() throws Exception {
        try (OneMember member = OneMember.start(extract("killed", folder))) {
            assertThat(contents(member))
                    .isEqualTo("a=1 b=2 k1=tail k4=v4 k5=v5 leased=x leased2=y");
            assertThat(hash(member).getHashRevision()).isEqualTo(12);
            assertThat(hash(member).getHash()).isEqualTo(1_631_795_388);
            assertThat(LeaseGrpc.newBlockingStub(member.channel())
                    .leaseLeases(LeaseLeasesRequest.getDefaultInstance()).getLeasesCount())
                    .isEqualTo(2);
            assertThat(AuthGrpc.newBlockingStub(member.channel())
                    .userGet(AuthUserGetRequest.newBuilder().setName("ann").build())
                    .getRolesList()).containsExactly("reader");
        }
    }

    /** The test replaces the peer URLs in the databases by free ones. That is possible because the pages have no checksum. */
    @Tag("thorough")
    @Test
    void membersRestoredForTheSameClusterFormIt() throws Exception {
        Path all = extract("three", folder);
        List<Integer> ports = FreePorts.reserve(3);
        List<EtcdServer> servers = new ArrayList<>();
        try {
            for (int i = 0; i < 3; i++) {
                Path data = all.resolve("m" + (i + 1));
                Path database = data.resolve("member/snap/db");
                String text = Files.readString(database, StandardCharsets.ISO_8859_1);
                for (int j = 0; j < 3; j++) {
                    text = text.replace(":3141" + (j + 1), ":" + ports.get(j));
                }
                Files.writeString(database, text, StandardCharsets.ISO_8859_1);
                String peerUrl = "http://127.0.0.1:" + ports.get(i);
                servers.add(EtcdServer.start(ServerConfig.builder("m" + (i + 1), data)
                        .listenClientUrls("http://127.0.0.1:0")
                        .advertiseClientUrls("http://127.0.0.1:1").listenPeerUrls(peerUrl)
                        .initialAdvertisePeerUrls(peerUrl).heartbeatIntervalMillis(20)
                        .electionTimeoutMillis(2_000).build()));
            }
            Set<Integer> hashes = new HashSet<>();
            for (EtcdServer server : servers) {
                server.ready().get();
                ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1",
                        server.clientAddresses().get(0).getPort()).usePlaintext().build();
                hashes.add(MaintenanceGrpc.newBlockingStub(channel)
                        .hashKV(HashKVRequest.newBuilder().setRevision(8).build()).getHash());
                assertThat(ClusterGrpc.newBlockingStub(channel)
                        .memberList(MemberListRequest.getDefaultInstance()).getMembersList())
                        .extracting(Member::getName).containsExactlyInAnyOrder("m1", "m2", "m3");
                channel.shutdownNow();
            }
            assertThat(hashes).containsExactly(1_108_841_400);
        } finally {
            servers.forEach(EtcdServer::close);
        }
    }

    @Test
    void voteIsImported() {
        EtcdLog log = new EtcdLog(1, 2, 5, 3, 6, 0, List.of());
        assertThat(EtcdMember.hardState(applied(4), log)).isEqualTo(new HardState(5, 3, 1_006));
        assertThat(EtcdMember.hardState(applied(6), log)).isEqualTo(new HardState(6, 0, 1_006));
    }

    private static AppliedState applied(long term) {
        return new AppliedState(new EntryId(term, 1_006),
                new ConfState(List.of(2L), List.of(), List.of(), List.of(), false));
    }

    /** Tries each state that a crash can leave behind. The test creates each by undoing one more step. */
    @Test
    void interruptedImportIsFinished() throws Exception {
        Path data = extract("restored", folder);
        Path wal = folder.resolve("wal");
        Files.move(data.resolve("member/wal"), wal);
        ServerConfig config = OneMember.config(data).walDir(wal).build();
        Files.createDirectories(data.resolve("member.importing/member/db"));
        EtcdImport.run(config);
        assertThat(EtcdImport.isDue(config)).isFalse();
        assertThat(wal.resolve("etcd").resolve(LOG)).exists();
        assertThat(wal.resolve(LOG)).doesNotExist();

        Files.move(data.resolve("member"), data.resolve("member.imported"));
        assertThat(EtcdImport.isDue(config)).isTrue();
        EtcdImport.run(config);
        assertThat(EtcdImport.isDue(config)).isFalse();

        Files.move(data.resolve("member"), data.resolve("member.imported"));
        Files.move(data.resolve("member.etcd"), data.resolve("member"));
        try (OneMember member = OneMember.start(config)) {
            assertRestored(member);
        }
        assertThat(data.resolve("member.etcd/snap/db")).exists();
    }

    @Test
    void missingOrDamagedLogIsRefusedAndNothingChanges() throws Exception {
        Path data = extract("killed", folder);
        Path log = data.resolve("member/wal").resolve(LOG);
        try (RandomAccessFile file = new RandomAccessFile(log.toFile(), "rw")) {
            file.seek(1_000);
            int before = file.read();
            file.seek(1_000);
            file.write(before ^ 1);
        }
        assertRefused(data, "etcd's write-ahead log is corrupt: " + log);
        Files.delete(log);
        assertRefused(data, "set --wal-dir to the directory");
        assertThat(data.resolve("member/snap/db")).exists();
    }

    private static void assertRefused(Path data, String why) {
        assertThatThrownBy(() -> OneMember.start(data)).isInstanceOf(StartException.class)
                .hasMessageContaining(why);
        assertThat(data).isDirectoryNotContaining(file -> !file.endsWith("member"));
    }

    /** etcd never synced the end of the log, so it had not acknowledged the entry. */
    @Test
    void incompleteLastRecordIsIgnored() throws Exception {
        Path data = extract("killed", folder);
        Path log = data.resolve("member/wal").resolve(LOG);
        try (FileChannel file = FileChannel.open(log, StandardOpenOption.WRITE)) {
            file.truncate(LAST_ENTRY_AT + 20);
        }
        try (OneMember member = OneMember.start(data)) {
            assertThat(hash(member).getHashRevision()).isEqualTo(11);
        }
    }
}
