// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.etcd.CompactionRequest;
import io.jangada.api.etcd.PutRequest;
import io.jangada.server.internal.error.EtcdError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nobody reads the pipe that is a member's standard error. */
@Tag("thorough")
@Tag("program")
class UnreadLogIT {
    /** Runs a command whose standard error is a full pipe. The command keeps the pipe's other end open. */
    private static final String FULL_PIPE = """
            mkfifo "$0" && exec 3<>"$0" || exit 9
            dd if=/dev/zero of="$0" oflag=nonblock bs=1024 2>/dev/null
            exec "$@" 2>&3
            """;

    @Test
    void memberServesAndStops(@TempDir Path folder) throws Exception {
        try (Cluster cluster = new Cluster(1, folder)) {
            MemberProcess member = start(cluster, folder);
            Cluster.await("the member", 120, () -> member.status().isPresent());
            PutRequest put = Calls.put("k", Calls.zeros(1)).build();
            Calls.answered(member, kv -> kv.put(put));
            Calls.carriedOut(member, EtcdError.COMPACTED, kv -> kv
                    .compact(CompactionRequest.newBuilder().setRevision(2).setPhysical(true)
                            .build()));

            assertThat(Calls.answered(member, kv -> kv.put(put)).getHeader().getRevision())
                    .isGreaterThan(2);
            assertThat(member.stop()).isZero();
        }
    }

    @Test
    void memberThatCannotRunEnds(@TempDir Path folder) throws Exception {
        try (Cluster cluster = new Cluster(1, folder)) {
            Files.createFile(cluster.members().getFirst().dataDir());
            assertThat(start(cluster, folder).awaitExit()).isOne();
        }
    }

    private static MemberProcess start(Cluster cluster, Path folder) throws IOException {
        MemberProcess member = cluster.members().getFirst();
        member.wrapper("bash", "-c", FULL_PIPE, folder.resolve("pipe").toString());
        member.start();
        return member;
    }
}
