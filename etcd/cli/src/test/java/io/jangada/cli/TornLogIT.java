// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.jangada.api.etcd.PutRequest;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a member that was killed in the middle of a write. A torn end of the log is not damage, so the operator has nothing to do. */
@Tag("thorough")
class TornLogIT {

    /** A member never acknowledges a write that a crash has torn. So it removes that write, and keeps all others. */
    @Test
    void tornLastRecordIsRepaired(@TempDir Path folder) throws Exception {
        try (var cluster = new Cluster(1, folder).start()) {
            MemberProcess member = cluster.members().getFirst();
            Map<String, String> acknowledged;
            try (var writers = new Writers(cluster.members(), 2)) {
                writers.awaitMore(200);
                acknowledged = writers.acknowledged();
            }
            put(member, "torn", "x".repeat(8 * LogSegment.SECTOR_BYTES));
            member.kill();
            LogSegment.last(member).tearTheEnd();

            assertThat(cluster.start().assertEqualData()).containsAllEntriesOf(acknowledged)
                    .doesNotContainKey("torn");

            put(member, "after", "the repair");
            member.kill();
            assertThat(cluster.start().assertEqualData()).containsAllEntriesOf(acknowledged)
                    .containsEntry("after", "the repair");
        }
    }

    private static void put(MemberProcess member, String key, String value) {
        PutRequest request = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFromUtf8(value)).build();
        assertThat(member.kv(60_000).put(request).getHeader().getRevision()).isPositive();
    }
}
