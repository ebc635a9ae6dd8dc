// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.server.config.CorruptionConfig;
import io.jangada.server.internal.datadir.DirectoryMove;
import io.jangada.server.internal.restore.MemberExport;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** After a trial run, everything is deleted but one member's data directory, whose WAL is gone. */
@Tag("thorough")
class LeftoverDatabaseTest {
    private static final CorruptionConfig DEFAULT = CorruptionConfig.DEFAULT;
    private static final ByteString TRIAL = ByteString.copyFromUtf8("written in the trial");
    private static final ByteString LIVE = ByteString.copyFromUtf8("live");

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it.
    private Path folder;

    @Test
    void databaseIsNeverServedButKept() throws Exception {
        try (var cluster = new ThreeMembers(folder)) {
            cluster.startAll(DEFAULT);
            for (int i = 0; i < 50; i++) {
                cluster.put(2, TRIAL, TRIAL);
            }
            cluster.stopAll();
            Path member = cluster.directory(2).resolve("member");
            DirectoryMove.delete(cluster.directory(0));
            DirectoryMove.delete(cluster.directory(1));
            DirectoryMove.delete(member.resolve("wal"));

            cluster.start(2, DEFAULT);
            assertThatThrownBy(() -> cluster.get(2, TRIAL)).hasMessageContaining("no leader");
            cluster.stop(2);
            assertThat(saved(cluster, "before")).contains(TRIAL.toStringUtf8());

            cluster.startAll(DEFAULT);
            cluster.put(2, LIVE, LIVE);
            for (int i = 0; i < 3; i++) {
                RangeResponse found = KVGrpc.newBlockingStub(cluster.channel(i))
                        .range(RangeRequest.newBuilder().setKey(TRIAL).build());
                assertThat(found.getKvsList()).isEmpty();
                assertThat(found.getHeader().getRevision()).isEqualTo(2);
            }
            cluster.stopAll();

            // The steps of docs/server/durability.md.
            Path kept = Files.move(member.resolve("snap/set-aside/group-1.1.repair"),
                    folder.resolve("kept"));
            for (String name : new String[]{"db", "snap", "wal"}) {
                DirectoryMove.delete(member.resolve(name));
            }
            DirectoryMove.copyContents(kept, member);
            Files.createDirectories(member.resolve("wal"));
            assertThat(saved(cluster, "after")).contains(TRIAL.toStringUtf8());
        }
    }

    private String saved(ThreeMembers cluster, String name) throws Exception {
        Path file = Files.createFile(folder.resolve(name));
        var _ = MemberExport.export(cluster.config(2, DEFAULT), file);
        return Files.readString(file, StandardCharsets.ISO_8859_1);
    }
}
