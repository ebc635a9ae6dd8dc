// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import example.queue.JobCommand.Add;
import example.queue.JobCommand.Cancel;
import example.queue.JobCommand.Finish;
import example.queue.JobCommand.Take;
import io.jangada.raftnode.Consistency;
import io.jangada.raftnode.SessionAnswer;
import io.jangada.raftnode.TypedGroup;
import io.jangada.raftnode.WaitResult;
import io.jangada.testkit.raft.RaftCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The queue in the test kit, which also compares the members after each batch. */
class QueueMachineTest {
    private static final Duration LEASE = Duration.ofSeconds(20);

    @TempDir
    Path directory;

    private final Map<Long, QueueMachine> machines = new TreeMap<>();
    private RaftCluster<SessionAnswer<Optional<Job>>, QueueMachine> cluster;

    @BeforeEach
    void start() {
        cluster = RaftCluster.startEach(3, 1, this::open, QueueMachine::withSessions, group -> group.snapshotCount(2).catchUpEntries(0));
    }

    @AfterEach
    void close() {
        cluster.close();
        machines.values().forEach(QueueMachine::close);
    }

    @Test
    void jobOfADeadWorkerGoesToTheNextOne() {
        call(new Add("it's a job"));
        assertEquals(Optional.of(new Job(1, 1, "it's a job")), call(new Take(LEASE)));
        long crashed = cluster.leader();
        cluster.crash(crashed);
        cluster.runFor(LEASE.minusSeconds(1));
        assertEquals(Optional.empty(), call(new Take(LEASE)));

        assertInstanceOf(WaitResult.MaybeChanged.class, cluster.await(nextReadyJob()));
        assertEquals(Optional.of(new Job(1, 2, "it's a job")), call(new Take(LEASE)));
        assertEquals(Optional.empty(), call(new Finish(1, 1)));
        assertEquals(1, call(new Finish(1, 2)).orElseThrow().id());

        cluster.restart(crashed);
        cluster.runFor(LEASE.multipliedBy(2));
        assertEquals(1, cluster.state(crashed).jobs().count(Job.State.DONE));
    }

    @Test
    void newJobWakesAWaitingWorker() {
        CompletableFuture<WaitResult> ready = nextReadyJob();
        call(new Take(LEASE));
        assertFalse(ready.isDone());

        call(new Add("a job"));

        assertInstanceOf(WaitResult.MaybeChanged.class, cluster.await(ready));
    }

    @Test
    void cancelledJobStaysCancelledAfterItsLease() {
        for (long member = 1; member <= 3; member++) {
            cluster.stop(member);
            cluster.restart(member, 2);
        }
        call(new Add("a job"));
        call(new Take(LEASE));

        call(new Cancel(1));
        cluster.runFor(LEASE.multipliedBy(2));

        assertEquals(1, cluster.state(1).jobs().count(Job.State.CANCELLED));
    }

    private Optional<Job> call(JobCommand command) {
        return cluster.await(queue().callAsync(command));
    }

    private CompletableFuture<WaitResult> nextReadyJob() {
        long seen = cluster.await(queue().readAsync(Consistency.LINEARIZABLE, Job.State.READY)).index();
        return queue().awaitAsync(Protocol.JOB_READY, seen, Duration.ofHours(1));
    }

    private TypedGroup<JobCommand, Optional<Job>, Job.State, Long> queue() {
        long leader = cluster.leader();
        return TypedGroup.of(cluster.node(leader), Protocol.SCHEMA, cluster.state(leader).jobs()::count);
    }

    private QueueMachine open(long member) {
        Optional.ofNullable(machines.get(member)).ifPresent(QueueMachine::close);
        machines.put(member, new QueueMachine(directory.resolve(member + ".db")));
        return machines.get(member);
    }
}
