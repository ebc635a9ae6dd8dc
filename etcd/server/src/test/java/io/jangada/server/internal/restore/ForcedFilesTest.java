// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.restore;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.jangada.api.etcd.ClusterGrpc;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.MemberListRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.server.OneMember;
import io.jangada.server.StartException;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.internal.cluster.Origin;
import io.jangada.server.internal.datadir.DataDirectory;
import io.jangada.server.internal.datadir.DirectoryMove;
import io.jangada.server.internal.files.FileFaults;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how {@code --force-new-cluster} changes the files of a survivor. */
class ForcedFilesTest {
    private static final ByteString ALL = ByteString.copyFrom(new byte[1]);

    private record Force() implements FileFaults.Job {
        private static ServerConfig config(Path folder) throws Exception {
            return OneMember.config(folder.resolve("m0")).build();
        }

        private static DataDirectory open(ServerConfig config) throws StartException {
            return DataDirectory.open(config.dataDir(), () -> {
                throw new AssertionError("the directory counts as new");
            });
        }

        @Override
        public void prepare(Path folder) throws Exception {
            try (Machines machines = new Machines(folder, 3)) {
                machines.serve(0, 1, 2);
                machines.put(0, "a", "committed");
                machines.stop(0, 1, 2);
            }
            DirectoryMove.delete(folder.resolve("m1"));
            DirectoryMove.delete(folder.resolve("m2"));
            ForcedClusterTest.appendPut(config(folder), "b", "uncommitted");
        }

        /* Once the identity says so, a start without the flag must finish the work. */
        @Override
        public void run(Path folder) throws Exception {
            ServerConfig config = config(folder);
            try (DataDirectory data = open(config)) {
                if (!data.identity().origin().equals(Origin.PLAIN)) {
                    ForcedCluster.resume(config, data);
                    return;
                }
            }
            ForcedCluster.begin(config);
        }

        @Override
        public void check(Path folder) throws Exception {
            assertThat(Files.readString(folder.resolve("m0/member/identity")))
                    .startsWith("jangada-member 2");
            try (OneMember member = OneMember.start(config(folder))) {
                assertThat(KVGrpc.newBlockingStub(member.channel())
                        .range(RangeRequest.newBuilder().setKey(ALL).setRangeEnd(ALL).build())
                        .getKvsList()).map(one -> one.getValue().toStringUtf8())
                        .containsExactly("committed", "uncommitted");
                assertThat(ClusterGrpc.newBlockingStub(member.channel())
                        .memberList(MemberListRequest.getDefaultInstance()).getMembersList())
                        .hasSize(1);
            }
        }
    }

    @Tag("thorough")
    @Test
    void nextStartFinishesAfterACrashOrFailureAtAnyCall(@TempDir Path folder) throws Exception {
        new FileFaults(new Force(), folder).sampled().interruptEachCall();
    }
}
