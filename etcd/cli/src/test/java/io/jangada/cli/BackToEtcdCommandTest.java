// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.server.EtcdServer;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.internal.restore.EtcdImport;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BackToEtcdCommandTest {
    private static final Path OF_ETCD = Path.of("../server/src/test/resources/etcd/killed.zip");
    private static final String LOG = "0000000000000000-0000000000000000.wal";

    @Tag("thorough")
    @ParameterizedTest
    @ValueSource(strings = {"data/member/wal", "wal"})
    void etcdGetsItsFilesAndThePrintedCommandSavesTheLaterWrites(String walName,
            @TempDir Path folder) throws Exception {
        Path data = folder.resolve("data");
        Path wal = folder.resolve(walName);
        byte[] database = extract("member/snap/db", data.resolve("member/snap/db"));
        byte[] log = extract("member/wal/" + LOG, wal.resolve(LOG));
        String[] back = {"back-to-etcd", "--data-dir", data.toString(), "--wal-dir",
            wal.toString()};
        ServerConfig config = ServerConfig.builder("m", data).walDir(wal)
                .listenClientUrls("http://127.0.0.1:0").advertiseClientUrls("http://127.0.0.1:1")
                .listenPeerUrls("http://127.0.0.1:0").build();
        try (EtcdServer member = EtcdServer.start(config)) {
            member.ready().get();
            assertThat(Program.here("put", "later", "write", "--command-timeout=60s", "--endpoints",
                    "127.0.0.1:" + member.clientAddresses().getFirst().getPort()).exitCode())
                    .isZero();
            Program.Result refused = Program.here(back);
            assertThat(refused.exitCode()).isEqualTo(1);
            assertThat(refused.output()).contains("is in use by another process");
        }

        String saved = folder.resolve("saved").toString();
        Program.Result refused = Program.here(back);
        assertThat(refused.exitCode()).isOne();
        assertThat(refused.output()).contains("the running cluster", "whose log ends last")
                .doesNotContain("--data-dir");
        try (EtcdServer member = EtcdServer.start(config)) {
            member.ready().get();
            assertSavesTheLaterWrite(refused.output().split("\"jangada |\" ", -1)[1]
                    + " --endpoints 127.0.0.1:" + member.clientAddresses().getFirst().getPort(),
                    saved);
        }

        Program.Result done = Program.here(Stream
                .concat(Stream.of(back), Stream.of("--discard-writes")).toArray(String[]::new));

        assertThat(done.exitCode()).isZero();
        assertThat(done.output()).contains("etcd will not have the writes");
        assertThat(data.resolve("member/snap/db")).hasBinaryContent(database);
        assertThat(wal.resolve(LOG)).hasBinaryContent(log);
        assertThat(Program.here(back).output()).contains("already has the data of etcd");
        assertSavesTheLaterWrite(done.output().split("To save it: jangada ", 2)[1].strip(), saved);
    }

    /** The member may have been stopped before the others, so it cannot speak for them. */
    @Tag("thorough")
    @Test
    void memberWithoutLaterWritesWarnsThatOthersMayHaveSome(@TempDir Path data) throws Exception {
        extract("member/snap/db", data.resolve("member/snap/db"));
        extract("member/wal/" + LOG, data.resolve("member/wal/" + LOG));
        EtcdImport.run(ServerConfig.builder("m", data).build());

        Program.Result done = Program.here("back-to-etcd", "--data-dir", data.toString());

        assertThat(done.exitCode()).isZero();
        assertThat(done.output()).contains("others may have", "start etcd only if none refuses");
    }

    private static void assertSavesTheLaterWrite(String advice, String saved) {
        assertThat(Program.here(advice.replace("FILE", saved).split(" ")).exitCode()).isZero();
        assertThat(Program.here("snapshot", "verify", saved).output()).contains("revision 13,");
    }

    private static byte[] extract(String name, Path to) throws IOException {
        try (FileSystem zip = FileSystems.newFileSystem(OF_ETCD)) {
            byte[] content = Files.readAllBytes(zip.getPath(name));
            Files.createDirectories(Objects.requireNonNull(to.getParent()));
            Files.write(to, content);
            return content;
        }
    }
}
