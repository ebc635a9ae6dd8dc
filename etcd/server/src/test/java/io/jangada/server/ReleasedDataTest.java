// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import at.favre.lib.crypto.bcrypt.BCrypt;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import com.google.protobuf.util.JsonFormat;
import io.jangada.api.auth.Permission;
import io.jangada.api.auth.User;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.mvcc.KeyRange;
import io.jangada.mvcc.KeyValue;
import io.jangada.mvcc.Lease;
import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.RangeOptions;
import io.jangada.mvcc.ReadView;
import io.jangada.mvcc.rocksdb.RocksBackend;
import io.jangada.mvcc.rocksdb.RocksLimits;
import io.jangada.network.LoopbackHub;
import io.jangada.raftnode.peers.AddressFile;
import io.jangada.server.backup.RevisionBump;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.internal.auth.AuthState;
import io.jangada.server.internal.auth.AuthStore;
import io.jangada.server.internal.datadir.PeerUrlsFile;
import io.jangada.server.internal.restore.SnapshotRestore;
import io.jangada.wal.disk.FileDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The server opens the data directories and the snapshot of each release, and has the data that the release last returned. */
class ReleasedDataTest {
    private static final String RELEASES = "io.jangada.server.ReleasedData#all";
    // verification/release-data has these values too.
    private static final long COMPACT_REVISION = 15;
    private static final long LEASE_TTL_SECONDS = 86_400;
    private static final List<String> READERS = List.of("first", "second", "third");

    @Tag("slow")
    @ParameterizedTest
    @MethodSource(RELEASES)
    void everyMemberHasAllKeys(ReleasedData release,
            @TempDir Path directory)
            throws Exception {
        release.extract(directory, "m1", "m2", "m3", "expected");
        assertKilledMemberMustReplayItsLog(directory);
        if (release.version() >= 3) {
            assertAddressesAreReadable(directory);
        }

        assertClusterStartsWithRecordedData(directory);
    }

    /** The first start converts the files to the current formats. */
    @Tag("thorough")
    @ParameterizedTest
    @MethodSource(RELEASES)
    void everyMemberHasAllKeysAtTheSecondStart(ReleasedData release, @TempDir Path directory)
            throws Exception {
        release.extract(directory, "m1", "m2", "m3", "expected");

        assertClusterStartsWithRecordedData(directory);
        assertClusterStartsWithRecordedData(directory);
    }

    @ParameterizedTest
    @MethodSource(RELEASES)
    void restoredSnapshotHasAllKeys(ReleasedData release, @TempDir Path directory)
            throws Exception {
        release.extract(directory, "snapshot.db", "expected");
        ServerConfig config = OneMember.config(directory.resolve("restored")).build();

        SnapshotRestore.run(config, directory.resolve("snapshot.db"), false, RevisionBump.NONE);

        try (EtcdServer server = EtcdServer.start(config)) {
            server.ready().get();
            assertHasRecordedData(server, directory);
        }
    }

    static List<ReleasedData> releasesWithPeerUrls() throws IOException {
        return ReleasedData.since("0.7.0");
    }

    /* A member also starts without this file, so its start proves nothing. */
    @ParameterizedTest
    @MethodSource("releasesWithPeerUrls")
    void everyMemberKnowsTheSchemesOfItsPeers(ReleasedData release, @TempDir Path directory)
            throws Exception {
        release.extract(directory, "m1", "m2", "m3");

        for (int i = 1; i <= 3; i++) {
            assertThat(new PeerUrlsFile(directory.resolve("m" + i + "/member")).load().orElseThrow()
                    .urls()).containsExactly("http://127.0.0.1:12380", "http://127.0.0.1:22380",
                            "http://127.0.0.1:32380");
        }
    }

    private static void assertClusterStartsWithRecordedData(Path directory) throws Exception {
        try (Members members = new Members()) {
            members.start(directory);
            for (EtcdServer server : members.servers) {
                assertHasRecordedData(server, directory);
            }
        }
        for (int i = 1; i <= 3; i++) { // No member has replaced its own data with a peer's.
            assertThat(directory.resolve("m" + i + "/member"))
                    .isDirectoryNotContaining("glob:**.corrupt");
            assertThat(directory.resolve("m" + i + "/member/wal"))
                    .isDirectoryNotContaining("glob:**.damaged");
        }
    }

    /** Checks the archive itself: it must exercise both the stored state and the log. */
    private static void assertKilledMemberMustReplayItsLog(Path directory) throws IOException {
        try (MvccStore store = MvccStore.open(
                RocksBackend.readMeta(directory.resolve("m3/member/db"), RocksLimits.DEFAULT))) {
            assertThat(store.revision()).as("the flushed revision").isStrictlyBetween(
                    COMPACT_REVISION,
                    response(directory.resolve("expected-all.json")).getHeader().getRevision());
        }
    }

    /* A member ignores a file of addresses that it cannot read, so its start proves nothing. A group's file has the same format. */
    private static void assertAddressesAreReadable(Path directory) throws IOException {
        for (int i = 1; i <= 3; i++) {
            Files.copy(directory.resolve("m" + i + "/member/peers/host.peers"),
                    directory.resolve(i + ".peers"));
            assertThat(new AddressFile(new FileDisk(), directory, i).read()).hasSize(3);
        }
    }

    /** Reads the store itself, because the clusters require a login. */
    private static void assertHasRecordedData(EtcdServer server, Path directory)
            throws IOException {
        RangeResponse latest = response(directory.resolve("expected-all.json"));
        try (ReadView view = OneMember.inside(server).store().view()) {
            assertThat(view.revision()).isEqualTo(latest.getHeader().getRevision());
            assertThat(view.compactRevision()).isEqualTo(COMPACT_REVISION);
            assertKeys(view, view.revision(), latest);
            assertKeys(view, COMPACT_REVISION, response(directory.resolve("expected-oldest.json")));
            assertThat(view.hashKv(view.revision()).hash())
                    .isEqualTo(hash(directory.resolve("expected-hash.json")));
            assertLeases(view, latest);
            assertUsers(AuthStore.stored(view));
        }
    }

    private static void assertKeys(ReadView view, long revision, RangeResponse expected) {
        assertThat(view.range(KeyRange.ALL, RangeOptions.LATEST.at(revision)).keyValues())
                .hasSize((int) expected.getCount()).isEqualTo(expected.getKvsList().stream()
                        .map(one -> KeyValue.decode(one.toByteString())).toList());
    }

    private static void assertLeases(ReadView view, RangeResponse expected) {
        assertThat(expected.getKvsList()).filteredOn(one -> one.getLease() != 0).isNotEmpty()
                .hasSameSizeAs(view.leases())
                .allSatisfy(one -> assertThat(view.leaseKeys(one.getLease()))
                        .containsExactly(one.getKey()));
        assertThat(view.leases()).extracting(Lease::ttlSeconds).containsOnly(LEASE_TTL_SECONDS);
    }

    private static void assertUsers(AuthState auth) {
        assertThat(auth.enabled()).as("authentication is on").isTrue();
        for (String name : READERS) {
            User user = auth.user(name).orElseThrow();
            assertThat(user.getRolesList()).containsExactly(name);
            assertThat(BCrypt.verifyer().verify("password".toCharArray(),
                    user.getPassword().toByteArray()).verified)
                    .as("the password of %s", name).isTrue();
            assertThat(requireNonNull(auth.roles().get(name)).getKeyPermissionList())
                    .containsExactly(
                            Permission.newBuilder().setPermType(Permission.Type.READ)
                                    .setKey(ByteString.copyFromUtf8(name + "/"))
                                    .setRangeEnd(ByteString.copyFromUtf8(name + "0")).build());
        }
    }

    private static RangeResponse response(Path file) throws IOException {
        RangeResponse.Builder response = RangeResponse.newBuilder();
        JsonFormat.parser().merge(Files.readString(file), response);
        return response.build();
    }

    private static long hash(Path file) throws IOException {
        return JsonParser.parseString(Files.readString(file)).getAsJsonArray().get(0)
                .getAsJsonObject().getAsJsonObject("HashKV").get("hash").getAsLong();
    }

    /** They talk through memory, because the ports in their data may belong to other programs. */
    private static final class Members implements AutoCloseable {
        private final ExecutorService wires = Executors.newSingleThreadExecutor();
        private final List<EtcdServer> servers = new ArrayList<>();

        void start(Path directory) throws Exception {
            LoopbackHub hub = new LoopbackHub();
            for (int i = 1; i <= 3; i++) {
                Path data = directory.resolve("m" + i);
                long id = Long.parseUnsignedLong(Files.readAllLines(data.resolve("member/identity"))
                        .get(1).split(" ", 2)[1], 16);
                servers.add(EtcdServer.start(OneMember.config(data).heartbeatIntervalMillis(20)
                        .electionTimeoutMillis(2_000).build(), _ -> hub.join(id, wires)));
            }
            for (EtcdServer server : servers) {
                server.ready().get();
            }
        }

        @Override
        public void close() {
            servers.forEach(EtcdServer::close);
            wires.shutdown();
        }
    }
}
