// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.mvcc.KeyValue;
import io.jangada.server.config.CorruptionConfig;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.internal.datadir.DirectoryMove;
import io.jangada.server.internal.restore.ForcedCluster;
import io.jangada.server.internal.restore.MemberExport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests members whose log, database or data directory is missing, or comes from another start. */
@Tag("slow")
class LateVolumeTest {
    private static final ByteString TRUE = ByteString.copyFromUtf8("true");
    private static final ByteString STRAY = ByteString.copyFromUtf8("stray");

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it.
    private Path folder;

    @ParameterizedTest
    @CsvSource({"log, has no log", "data, has no marker", "data/member/db, has no marker"})
    void onlyMemberChangesNothingUntilItsVolumeIsBack(String volume, String cause)
            throws Exception {
        ServerConfig config = written(folder.resolve("true"), TRUE);
        Path place = folder.resolve("true").resolve(volume);
        Files.move(place, folder.resolve("away"));
        Files.createDirectory(place);
        Map<Path, ByteString> before = files(folder.resolve("true"));

        assertThatThrownBy(() -> EtcdServer.start(config)).isInstanceOf(StartException.class)
                .hasMessageContainingAll("the log and the state do not match", cause);

        assertThat(files(folder.resolve("true"))).isEqualTo(before);
        DirectoryMove.rename(folder.resolve("away"), place);
        assertThat(keys(config)).containsExactly(TRUE);
    }

    @Test
    void databaseThatIsLateAtTheFirstStartsAfterAnUpgradeIsNotForeign() throws Exception {
        ServerConfig config = written(folder.resolve("true"), TRUE);
        for (Path file : files(folder.resolve("true")).keySet()) {
            if (file.toString().endsWith(".marker")) {
                Files.delete(file);
            }
        }
        Path database = folder.resolve("true/data/member/db");
        Files.move(database, folder.resolve("away"));
        for (int boot = 0; boot < 2; boot++) {
            assertThat(keys(config)).as("replayed from the log").containsExactly(TRUE);
        }

        DirectoryMove.delete(database);
        Files.move(folder.resolve("away"), database);

        assertThat(keys(config)).containsExactly(TRUE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"log", "data/member/db"})
    void volumeOfAnotherStartIsNeitherServedNorSavedNorForced(String volume) throws Exception {
        ServerConfig config = written(folder.resolve("true"), TRUE);
        written(folder.resolve("stray"), STRAY);
        DirectoryMove.delete(folder.resolve("true").resolve(volume));
        Files.move(folder.resolve("stray").resolve(volume), folder.resolve("true").resolve(volume));

        assertThatThrownBy(() -> EtcdServer.start(config))
                .hasMessageContaining("do not belong together");
        assertThatThrownBy(
                () -> MemberExport.export(config, Files.createFile(folder.resolve("snapshot"))))
                .hasMessageContaining("do not belong together");
        assertThatThrownBy(() -> ForcedCluster.begin(config))
                .hasMessageContaining("do not belong together");
    }

    @Tag("thorough")
    @Test
    void memberWithTheDatabaseOfAnotherStartIsRepaired() throws Exception {
        try (var cluster = new ThreeMembers(folder)) {
            cluster.startAll(CorruptionConfig.DEFAULT);
            cluster.put(2, STRAY, STRAY);
            cluster.stopAll();
            Path database = cluster.directory(2).resolve("member/db");
            Files.move(database, folder.resolve("stray"));
            for (int member = 0; member < 3; member++) {
                DirectoryMove.delete(cluster.directory(member));
            }
            cluster.startAll(CorruptionConfig.DEFAULT);
            for (int i = 0; i < 10; i++) {
                cluster.put(2, TRUE, TRUE);
            }
            cluster.stop(2);
            DirectoryMove.delete(database);
            Files.move(folder.resolve("stray"), database);

            cluster.startAll(CorruptionConfig.DEFAULT);

            cluster.put(2, ByteString.copyFromUtf8("later"), TRUE);
            assertThat(cluster.get(2, TRUE)).isEqualTo(TRUE);
            assertThat(cluster.get(2, STRAY)).isEmpty();
        }
    }

    private static ServerConfig written(Path machine, ByteString key) throws Exception {
        ServerConfig config = OneMember.config(machine.resolve("data"))
                .walDir(machine.resolve("log")).build();
        try (OneMember member = OneMember.start(config)) {
            var _ = KVGrpc.newBlockingStub(member.channel())
                    .put(PutRequest.newBuilder().setKey(key).build());
        }
        return config;
    }

    private static List<ByteString> keys(ServerConfig config) throws Exception {
        ByteString all = ByteString.copyFrom(new byte[1]);
        try (OneMember member = OneMember.start(config)) {
            return KVGrpc.newBlockingStub(member.channel())
                    .range(RangeRequest.newBuilder().setKey(all).setRangeEnd(all).build())
                    .getKvsList().stream().map(KeyValue::getKey).toList();
        }
    }

    private static Map<Path, ByteString> files(Path machine) throws IOException {
        Map<Path, ByteString> files = new TreeMap<>();
        try (Stream<Path> all = Files.walk(machine)) {
            for (Path file : all.toList()) {
                files.put(file, Files.isDirectory(file)
                        ? ByteString.EMPTY
                        : ByteString.copyFrom(Files.readAllBytes(file)));
            }
        }
        return files;
    }
}
