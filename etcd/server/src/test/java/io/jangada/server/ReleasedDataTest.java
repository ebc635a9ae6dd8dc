// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.JsonParser;
import com.google.protobuf.util.JsonFormat;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.mvcc.KeyRange;
import io.jangada.mvcc.KeyValue;
import io.jangada.mvcc.RangeOptions;
import io.jangada.mvcc.ReadView;
import io.jangada.network.LoopbackHub;
import io.jangada.raftnode.peers.AddressFile;
import io.jangada.server.auth.AuthStore;
import io.jangada.server.member.LocalMember;
import io.jangada.wal.disk.FileDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The data directories that three members of each release have left open whole. Each archive also has what that release answered. */
@Tag("thorough")
class ReleasedDataTest {
    private static final Path RELEASED = Path
            .of(System.getProperty("compat.dir", "../../../shared/compat"));

    /** The names of the releases: the first eight digits of their commits. */
    static List<String> releases() throws IOException {
        return Files.readAllLines(Path.of("../../config/releases.txt")).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(line -> line.substring(0, 8)).toList();
    }

    @ParameterizedTest
    @MethodSource("releases")
    void everyMemberHasAllKeysAtTheFirstAndTheSecondStart(String release, @TempDir Path folder)
            throws Exception {
        Path archive = RELEASED.resolve(release).resolve("data.tar.xz");
        assumeTrue(Files.exists(archive), "needs " + archive + ", or -Dcompat.dir=FOLDER");
        assertThat(new ProcessBuilder("tar", "-xJf", archive.toString(), "-C", folder.toString())
                .start().waitFor()).as("exit code of tar").isZero();
        RangeResponse.Builder expected = RangeResponse.newBuilder();
        JsonFormat.parser().merge(Files.readString(folder.resolve("expected-all.json")), expected);
        if (!List.of("ebb6afad", "33288d1e").contains(release)) {
            assertAddressesAreReadable(folder);
        }

        for (int start = 1; start <= 2; start++) {
            try (Members members = new Members()) {
                members.start(folder);
                Set<Long> hashes = recordedHash(folder.resolve("expected-hash.json"));
                for (EtcdServer server : members.servers) {
                    hashes.add(assertHas(server.member().orElseThrow(), expected.build()));
                }
                assertThat(hashes).hasSize(1);
            }
        }
        for (int i = 1; i <= 3; i++) { // No member has given up its own data for that of the others.
            assertThat(folder.resolve("m" + i + "/member"))
                    .isDirectoryNotContaining("glob:**.corrupt");
            assertThat(folder.resolve("m" + i + "/member/wal"))
                    .isDirectoryNotContaining("glob:**.damaged");
        }
    }

    /* A member ignores a file of addresses that it cannot read, so its start proves nothing. A group's file has the same format. */
    private static void assertAddressesAreReadable(Path folder) throws IOException {
        for (int i = 1; i <= 3; i++) {
            Files.copy(folder.resolve("m" + i + "/member/peers/host.peers"),
                    folder.resolve(i + ".peers"));
            assertThat(new AddressFile(new FileDisk(), folder, i).read()).hasSize(3);
        }
    }

    /** Reads the store itself, because the clusters require a login. Returns the hash of the history. */
    private static long assertHas(LocalMember member, RangeResponse expected) {
        try (ReadView view = member.store().view()) {
            assertThat(view.revision()).isEqualTo(expected.getHeader().getRevision());
            assertThat(view.range(KeyRange.ALL, RangeOptions.LATEST).keyValues())
                    .hasSize((int) expected.getCount()).isEqualTo(expected.getKvsList().stream()
                            .map(one -> KeyValue.decode(one.toByteString())).toList());
            assertThat(AuthStore.stored(view).enabled()).as("authentication is on").isTrue();
            assertThat(expected.getKvsList()).filteredOn(one -> one.getLease() != 0).isNotEmpty()
                    .allSatisfy(one -> assertThat(view.leaseKeys(one.getLease()))
                            .contains(one.getKey()));
            return view.hashKv(view.revision()).hash();
        }
    }

    /** Empty for the first release, which recorded none. */
    private static Set<Long> recordedHash(Path file) throws IOException {
        Set<Long> hashes = new HashSet<>();
        if (Files.exists(file)) {
            hashes.add(JsonParser.parseString(Files.readString(file)).getAsJsonArray().get(0)
                    .getAsJsonObject().getAsJsonObject("HashKV").get("hash").getAsLong());
        }
        return hashes;
    }

    /** They talk through memory, because the ports in their data may belong to other programs. */
    private static final class Members implements AutoCloseable {
        private final ExecutorService wires = Executors.newSingleThreadExecutor();
        private final List<EtcdServer> servers = new ArrayList<>();

        void start(Path folder) throws Exception {
            LoopbackHub hub = new LoopbackHub();
            for (int i = 1; i <= 3; i++) {
                Path data = folder.resolve("m" + i);
                long id = Long.parseUnsignedLong(Files.readAllLines(data.resolve("member/identity"))
                        .get(1).split(" ", 2)[1], 16);
                servers.add(EtcdServer.start(OneMember.config(data).heartbeatIntervalMillis(20)
                        .electionTimeoutMillis(2_000).build(), tcp -> hub.join(id, wires)));
            }
            for (EtcdServer server : servers) {
                server.ready().get();
            }
        }

        @Override
        public void close() {
            servers.forEach(EtcdServer::close);
            wires.close();
        }
    }
}
