// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.PutResponse;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.internal.TestHooks;
import io.jangada.server.config.CorruptionConfig;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real members become lazy under writes, and a reader ends that. */
@Tag("thorough")
final class LazyClusterTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("key");
    /** If a read comes just while the member decides, the member is lazy for one more period. */
    private static final int READS_MAX = 3;

    @Test
    void aReaderEndsTheLazinessOfItsMember(@TempDir Path folder) throws Exception {
        try (ThreeMembers members = new ThreeMembers(folder)) {
            members.startAll(CorruptionConfig.DEFAULT);
            members.put(1, KEY, KEY); // A read waits only 50 ms for its member to catch up, so the member must have the key already.
            RaftNode<?> read = members.server(1).member().orElseThrow().node();
            int reads = 0;

            do {
                do {
                    putMany(members.channel(0));
                } while (!TestHooks.isLazy(read));
                assertThat(members.get(1, KEY)).isEqualTo(KEY);
                assertThat(++reads).as("reads until the member is not lazy")
                        .isLessThanOrEqualTo(READS_MAX);
            } while (TestHooks.isLazy(read));
        }
    }

    /** At the same time, so that even a slow machine commits enough of them. */
    private static void putMany(ManagedChannel channel) throws Exception {
        PutRequest put = PutRequest.newBuilder().setKey(KEY).setValue(KEY).build();
        List<Future<PutResponse>> answers = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            answers.add(KVGrpc.newFutureStub(channel).withWaitForReady().put(put));
        }
        for (Future<PutResponse> answer : answers) {
            try {
                answer.get();
            } catch (ExecutionException failed) { // A put may fail if a busy machine makes the leader change.
                assertThat(Status.fromThrowable(failed).getCode())
                        .isEqualTo(Status.Code.UNAVAILABLE);
            }
        }
    }
}
