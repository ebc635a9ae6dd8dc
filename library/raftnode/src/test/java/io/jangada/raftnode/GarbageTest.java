// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.jangada.network.Courier;
import io.jangada.network.LoopbackHub;
import io.jangada.network.codec.MessageCodec;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.Message;
import io.jangada.wal.WalConfig;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What three members allocate and send for a proposal. All run in this thread and in virtual time,
 * so each run makes the same objects; the JIT compiler can only leave some out. The logs are real
 * files, because a disk in memory would allocate too.
 */
class GarbageTest {
    private static final int IN_FLIGHT = 64;
    private static final Bytes COMMAND = Bytes.copyOf(new byte[256]);
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private final VirtualEventLoops loops = new VirtualEventLoops();
    private final List<RaftHost> hosts = new ArrayList<>();
    private RaftNode<Boolean> leader;
    private int unproposedCount;
    private int appliedCount;
    private int appendCount;
    /** The batch size that each loop has last heard, by its name. */
    private final Map<String, Integer> batchCounts = new HashMap<>();
    /** The bytes that the hub allocates to encode messages. TCP encodes them outside the heap. */
    private long encodedBytes;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        LoopbackHub hub = new LoopbackHub((parcel, deliver, lose) -> {
            parcel.message().ifPresent(this::count);
            Courier.PROMPT.carry(parcel, deliver, lose);
        });
        EventLoop wires = loops.loop("wires", thrown -> {
            throw new AssertionError(thrown);
        });
        List<Member> members = LongStream.of(1, 2, 3).mapToObj(id -> new Member(id, List.of()))
                .toList();
        GroupConfig config = GroupConfig.builder(1, GroupStart.NEW, members)
                .limits(Cluster.LIMITS).build();
        List<RaftNode<Boolean>> nodes = new ArrayList<>();
        for (long id = 1; id <= 3; id++) {
            hosts.add(RaftHost.builder(7, id, directory.resolve("member" + id))
                    .wal(new WalConfig(1 << 20, 1 << 14, 1 << 18))
                    .network(hub.join(id, wires))
                    .loops(new LendingLoops(loops, batchCounts))
                    .random(new SplittableRandom(id))
                    .open());
            nodes.add(hosts.getLast().start(config, new MemoryStateMachine<>(new NoState())));
        }
        await(() -> nodes.stream().anyMatch(node -> node.status().isLeader()));
        leader = nodes.stream().filter(node -> node.status().isLeader()).findAny().orElseThrow();
        replicate(IN_FLIGHT, 4 * IN_FLIGHT); // This loads the classes.
    }

    @AfterEach
    void stop() {
        for (RaftHost host : hosts) {
            await(host.closeAsync()::isDone);
        }
    }

    /**
     * Without the optimizing compiler, a proposal takes 1,900 bytes. Of these, each follower needs
     * 296 for its copy of the command. A third copy would exceed the limit. The run ends before the
     * log in memory is packed: the arrays for that are allocated once, and then reused.
     */
    @Test
    void proposalAllocatesTwoCopiesAndLittleElse() {
        assertThat(bytesForEach(IN_FLIGHT, 16 * IN_FLIGHT)).isLessThan(2_050);
    }

    /** Without the optimizing compiler, it takes 14,900 bytes, because it shares no Ready, message or write with other proposals. */
    @Test
    void loneProposalAllocatesLittle() {
        replicate(1, 10); // This links the code for small batches.

        assertThat(bytesForEach(1, 40)).isLessThan(15_500);
    }

    private long bytesForEach(int inFlight, int count) {
        long before = THREADS.getCurrentThreadAllocatedBytes() - encodedBytes;
        replicate(inFlight, count);
        return (THREADS.getCurrentThreadAllocatedBytes() - encodedBytes - before) / count;
    }

    @Test
    void proposalsFromTheCallbacksOfOneBatchTravelTogether() {
        appendCount = 0;
        long begunNanos = loops.clock().nanos();

        replicate(IN_FLIGHT, 5 * IN_FLIGHT);

        assertThat(appendCount).as("five rounds, two followers").isEqualTo(10);
        assertThat(loops.clock().nanos()).as("none waits for a tick").isEqualTo(begunNanos);
    }

    @Test
    void proposalsFromALargeBatchLeaveBeforeItsLastCallback() {
        appendCount = 0;

        replicate(300, 600);

        assertThat(appendCount).as("300, 256 and 44 proposals, two followers").isEqualTo(6);
    }

    /** A real loop lets callers run it until it hears of a batch of 8. */
    @Test
    void proposalsThatPileUpOneByOneCountAsALargeBatch() {
        String nodeLoop = "raft-node-" + leader.status().leader();
        hosts.stream().filter(host -> host.memberId() != leader.status().leader()).toList()
                .forEach(follower -> await(follower.closeAsync()::isDone));

        proposeOneByOne(31);
        assertThat(batchCounts.get(nodeLoop)).isLessThan(8);
        proposeOneByOne(1);
        assertThat(batchCounts.get(nodeLoop)).isEqualTo(8);
    }

    private void proposeOneByOne(int count) {
        for (int i = 0; i < count; i++) {
            long before = leader.status().last().index();
            CompletableFuture<?> _ = leader.propose(COMMAND);
            await(() -> leader.status().last().index() > before);
        }
    }

    /** Makes {@code count} proposals. After the first ones, each result's callback makes the next. */
    private void replicate(int inFlight, int count) {
        unproposedCount = count;
        appliedCount = 0;
        for (int i = 0; i < inFlight; i++) {
            propose();
        }
        await(() -> appliedCount == count);
    }

    private void propose() {
        if (unproposedCount-- > 0) {
            CompletableFuture<?> _ = leader.propose(COMMAND).thenAccept(result -> {
                appliedCount += result instanceof ProposalResult.Applied ? 1 : 0;
                propose();
            });
        }
    }

    private void count(Message message) {
        encodedBytes += MessageCodec.encodedBytes(message);
        if (message instanceof Message.AppendRequest append && !append.entries().isEmpty()) {
            appendCount++;
        }
    }

    private void await(BooleanSupplier reached) {
        assertThat(loops.runUntil(reached, Duration.ofSeconds(30))).isTrue();
    }

    static final class NoState implements MemoryState<Boolean> {
        @Override
        public Boolean apply(Bytes command) {
            return true;
        }

        @Override
        public Bytes save() {
            return Bytes.EMPTY;
        }

        @Override
        public void load(Bytes saved) {}
    }

    /** Like real loops while they sleep, these let an apply loop run their tasks in place. */
    private record LendingLoops(VirtualEventLoops loops,
            Map<String, Integer> batchCounts) implements EventLoops {
        @Override
        public EventLoop loop(String name, Consumer<Throwable> failed) {
            return new LendingLoop(loops, loops.loop(name, failed),
                    count -> batchCounts.put(name, count));
        }

        @Override
        public Executor background() {
            return loops.background();
        }

        @Override
        public Clock clock() {
            return loops.clock();
        }
    }

    private record LendingLoop(VirtualEventLoops loops, EventLoop loop,
            IntConsumer batches) implements EventLoop {
        @Override
        public void dealtWith(int count) {
            batches.accept(count);
        }

        @Override
        public void executeInPlace(Runnable task) {
            if (loops.current().startsWith("apply-")) {
                loop.executeAndWait(task);
            } else {
                loop.execute(task);
            }
        }

        @Override
        public boolean inLoop() {
            return loop.inLoop();
        }

        @Override
        public void execute(Runnable task) {
            loop.execute(task);
        }

        @Override
        public void schedule(Runnable task, long delayNanos) {
            loop.schedule(task, delayNanos);
        }

        @Override
        public void executeAndWait(Runnable task) {
            loop.executeAndWait(task);
        }

        @Override
        public void close() {
            loop.close();
        }
    }
}
