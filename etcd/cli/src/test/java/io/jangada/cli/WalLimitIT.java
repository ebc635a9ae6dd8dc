// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import com.google.protobuf.ByteString;
import io.jangada.api.etcd.PutRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code --max-wal-bytes} reaches the log of a member. */
@Tag("thorough")
@Tag("program")
class WalLimitIT {

    /** The puts fill the first file, which has 8 MiB. By default, the member would keep it until a later snapshot. */
    @Test
    void memberKeepsNoMoreLogThanTheFlagAllows(@TempDir Path folder) throws Exception {
        try (var cluster = new Cluster(1, folder, "--max-wal-bytes=0").start()) {
            MemberProcess member = cluster.awaitLeader();
            Path first;
            try (Stream<Path> files = Files.list(member.dataDir().resolve("member/wal"))) {
                first = files.filter(file -> file.toString().endsWith(".wal")).sorted().findFirst()
                        .orElseThrow();
            }
            PutRequest put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("key"))
                    .setValue(ByteString.copyFrom(new byte[1 << 20])).build();

            for (int i = 0; i < 10; i++) {
                var _ = member.kv(60_000).put(put);
            }

            Cluster.await("the first file is gone", 120, () -> Files.notExists(first));
        }
    }
}
