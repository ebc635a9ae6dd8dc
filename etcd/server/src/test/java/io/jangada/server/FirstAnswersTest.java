// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.mvcc.KeyValue;
import io.jangada.server.config.CorruptionConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the first answers after a start to serializable reads, which a member answers from its own data. */
@Tag("thorough")
class FirstAnswersTest {
    private static final CorruptionConfig OFF = CorruptionConfig.DEFAULT;
    private static final ByteString KEY = ByteString.copyFromUtf8("key");
    private static final ByteString VALUE = ByteString.copyFromUtf8("value");
    private static final RangeRequest READ = RangeRequest.newBuilder().setKey(KEY)
            .setSerializable(true).build();

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it.
    private Path folder;

    @Test
    void memberWithoutDataWaitsForTheDataOfTheOthers() throws Exception {
        try (var cluster = new ThreeMembers(folder)) {
            begin(cluster);
            delete(cluster.directory(2));
            cluster.start(2, OFF);
            var answer = KVGrpc.newFutureStub(cluster.channel(2)).withWaitForReady().range(READ);
            cluster.start(0, OFF);
            cluster.start(1, OFF);
            assertThat(answer.get(60, TimeUnit.SECONDS).getKvsList())
                    .extracting(KeyValue::getValue).containsExactly(VALUE);
        }
    }

    @Test
    void memberWithoutQuorumAnswersSerializableReadsFromItsOwnData() throws Exception {
        try (var cluster = new ThreeMembers(folder)) {
            begin(cluster);
            cluster.start(2, OFF);
            assertThat(KVGrpc.newBlockingStub(cluster.channel(2)).withWaitForReady()
                    .withDeadlineAfter(60, TimeUnit.SECONDS).range(READ).getKvsList())
                    .extracting(KeyValue::getValue).containsExactly(VALUE);
        }
    }

    /** Puts the key, and then other keys, so that the third member learns that the first put is committed. Then it stops all members. */
    private static void begin(ThreeMembers cluster) throws Exception {
        cluster.startAll(OFF);
        cluster.put(0, KEY, VALUE);
        for (int i = 0; i < 10; i++) {
            cluster.put(2, ByteString.copyFromUtf8("other" + i), VALUE);
        }
        cluster.stopAll();
    }

    private static void delete(Path directory) throws IOException {
        List<Path> all;
        try (Stream<Path> files = Files.walk(directory)) {
            all = files.sorted(Comparator.reverseOrder()).toList();
        }
        for (Path path : all) {
            Files.delete(path);
        }
    }
}
