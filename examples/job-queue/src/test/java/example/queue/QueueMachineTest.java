// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.SessionResult;
import io.jangada.testkit.raft.ClusterClient;
import io.jangada.testkit.raft.RaftCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The queue in the test kit, which also compares the members after each batch. */
class QueueMachineTest {
    @TempDir
    Path directory;

    private final Map<Long, QueueMachine> machines = new TreeMap<>();

    @AfterEach
    void close() {
        machines.values().forEach(QueueMachine::close);
    }

    @Test
    void jobOfADeadWorkerGoesToTheNextOne() {
        try (var cluster = RaftCluster.startEach(3, 1, this::open, QueueMachine::withSessions,
                group -> group.snapshotCount(2).catchUpEntries(0))) {
            ClusterClient<Bytes> client = ClusterClient.of(cluster);
            UnaryOperator<String> call = command -> ((SessionResult.Applied<Bytes>) cluster
                    .await(client.call(Bytes.utf8(command)))).result().toUtf8();
            assertEquals("1", call.apply("0 add it's a job"));
            assertEquals("1 1 it's a job", call.apply("0 take 100"));
            long crashed = cluster.leader();
            cluster.crash(crashed);

            assertEquals("", call.apply("99 take 100"));
            assertEquals("1 2 it's a job", call.apply("100 take 100"));
            assertEquals("", call.apply("101 finish 1 1"));
            assertEquals("done", call.apply("102 finish 1 2"));

            cluster.restart(crashed);
            cluster.runFor(Duration.ofSeconds(5));
            assertEquals(Bytes.utf8("1"), cluster.state(crashed).jobs().count(Bytes.utf8("done")));
        }
    }

    private QueueMachine open(long member) {
        Optional.ofNullable(machines.get(member)).ifPresent(QueueMachine::close);
        machines.put(member, new QueueMachine(directory.resolve(member + ".db")));
        return machines.get(member);
    }
}
