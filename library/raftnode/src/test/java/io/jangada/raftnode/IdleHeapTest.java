// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.wal.WalConfig;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The heap that idle groups keep. Three hosts run in this thread. Their logs are real files, because a disk in memory would count too. */
@Tag("thorough")
class IdleHeapTest {
    private static final int GROUPS = 100;
    private static final int BURST = 300;
    private static final long MEMBER_BYTES_MAX = 16 << 10;

    private final Cluster cluster = new Cluster(3, builder -> builder);
    private final List<RaftHost> hosts = new ArrayList<>();
    private long lastGroup;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        EventLoop wires = cluster.loops.loop("wires", thrown -> {
            throw new AssertionError(thrown);
        });
        for (long id = 1; id <= 3; id++) {
            hosts.add(RaftHost.builder(7, id, directory.resolve("host" + id))
                    .wal(new WalConfig(4 << 20, 1 << 14, 1 << 20))
                    .network(cluster.hub.join(id, wires))
                    .loops(cluster.loops)
                    .open());
        }
    }

    @AfterEach
    void close() {
        hosts.forEach(host -> cluster.result(host.closeAsync()));
    }

    @Test
    void memberKeepsAtMost16KibBeforeAndAfterABurst() throws IOException {
        burst(start(20)); // This loads the classes, and fills the buffers that all groups share.
        long before = idleHeapBytes();

        List<RaftNode<Boolean>> nodes = start(GROUPS);
        long fresh = (idleHeapBytes() - before) / nodes.size();
        burst(nodes);
        long used = (idleHeapBytes() - before) / nodes.size();

        System.out.println("bytes for each member: " + fresh + ", after a burst " + used);
        assertThat(fresh).as("of a new group").isLessThan(MEMBER_BYTES_MAX);
        assertThat(used).as("after a burst").isLessThan(MEMBER_BYTES_MAX);
    }

    private List<RaftNode<Boolean>> start(int groupCount) throws IOException {
        List<RaftNode<Boolean>> nodes = new ArrayList<>();
        for (int i = 0; i < groupCount; i++) {
            lastGroup++;
            for (RaftHost host : hosts) {
                nodes.add(host.start(cluster.config(host, lastGroup, GroupStart.NEW),
                        new MemoryStateMachine<>(new GarbageTest.NoState())));
            }
        }
        cluster.loops.runFor(Duration.ofSeconds(3));
        assertThat(nodes).allMatch(node -> node.status().votes() && node.status().leader() != 0);
        return nodes;
    }

    private void burst(List<RaftNode<Boolean>> nodes) {
        List<CompletableFuture<?>> calls = new ArrayList<>();
        for (RaftNode<Boolean> node : nodes) {
            for (int i = 0; i < BURST && node.status().isLeader(); i++) {
                calls.add(node.propose(Journal.line("line")));
            }
            calls.add(node.readIndex());
        }
        assertThat(calls).map(call -> (Object) cluster.result(call))
                .hasOnlyElementsOfTypes(ProposalResult.Applied.class, ReadResult.Ready.class);
    }

    /* The serial collector leaves some dead objects in place, except in every fourth full collection. */
    private long idleHeapBytes() {
        cluster.loops.runFor(Duration.ofSeconds(6));
        long least = Long.MAX_VALUE;
        for (int i = 0; i < 4; i++) {
            System.gc();
            least = Math.min(least, bytesAfterLastCollection());
        }
        return least;
    }

    /* The present usage would include the allocation buffer that another thread has taken since. */
    private static long bytesAfterLastCollection() {
        return ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getType() == MemoryType.HEAP)
                .mapToLong(pool -> pool.getCollectionUsage().getUsed()).sum();
    }
}
