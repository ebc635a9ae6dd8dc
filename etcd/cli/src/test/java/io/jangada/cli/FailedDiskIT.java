// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.jangada.api.etcd.PutRequest;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a member whose writes to the log fail for some time. The system limits the size of the files that the process may write
 * (getrlimit(2), RLIMIT_FSIZE).
 */
@Tag("thorough")
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs Linux")
class FailedDiskIT {
    private static final int LIMIT_BYTES = 1 << 20;

    @Test
    void memberRestartsInTheSameProcessAfterADiskFailure(@TempDir Path folder) throws Exception {
        try (Cluster cluster = new Cluster(1, folder).start()) {
            MemberProcess member = cluster.awaitLeader();
            assertThat(isPut(member, "long", ByteString.copyFrom(new byte[LIMIT_BYTES]))).isTrue();
            assumeTrue(limit(member, LIMIT_BYTES + ":"), "needs prlimit (Debian: util-linux)");
            assertThat(isPut(member, "refused", ByteString.EMPTY)).isFalse();
            Cluster.await("another start", 60,
                    () -> member.logged().contains("the member starts again"));
            assertThat(limit(member, "unlimited:")).isTrue();
            Cluster.await("a write", 60, () -> isPut(member, "short", ByteString.EMPTY));
            assertThat(Cluster.contents(member)).containsKeys("long", "short");
            assertThat(member.stop()).isZero();
        }
    }

    private static boolean isPut(MemberProcess member, String key, ByteString value) {
        try {
            return member.kv(5_000).put(PutRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8(key)).setValue(value).build()).hasHeader();
        } catch (StatusRuntimeException refused) {
            return false;
        }
    }

    /** Sets only the soft limit on the file size, so that the test can remove it again. */
    private static boolean limit(MemberProcess member, String bytes)
            throws IOException, InterruptedException {
        try {
            return new ProcessBuilder("prlimit", "--pid", Long.toString(member.pid()),
                    "--fsize=" + bytes).inheritIO().start().waitFor() == 0;
        } catch (IOException missing) {
            return false;
        }
    }
}
