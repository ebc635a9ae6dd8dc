// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.MemoryStateMachine;
import io.jangada.testkit.raft.RaftCluster;
import io.netty.channel.Channel;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CounterTest {
    @Test
    void allMembersAddToOneSum(@TempDir Path directory) throws IOException {
        try (Trio trio = new Trio(directory)) {
            assertEquals(5, trio.add(0, 5));
            assertEquals(12, trio.add(2, 7));
        }
    }

    @Test
    void nettyHasTheApplicationsVersion() {
        assertEquals("4.1.135.Final", Channel.class.getPackage().getImplementationVersion());
    }

    @Test
    void theSumOutlivesACrashInVirtualTime() {
        try (RaftCluster<Long, Counter> cluster = RaftCluster.start(3, 1, Counter::new,
                MemoryStateMachine::new)) {
            cluster.propose(Bytes.utf8("5"));
            cluster.crash(cluster.leader());
            cluster.propose(Bytes.utf8("7"));

            assertEquals(12, cluster.state(cluster.leader()).count());
        }
    }
}
