// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.jangada.network.Courier;
import io.jangada.network.LoopbackHub;
import io.jangada.network.Network;
import io.jangada.raft.RoleName;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.storage.SnapshotOutOfDateException;
import io.jangada.wal.disk.MemoryDisk;
import io.jangada.wal.disk.Tear;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/** Members with disks and a network in memory, on one thread and in virtual time. The same seed gives the same run. */
final class VirtualCluster {
    static final List<String> KEYS = List.of("/keys/a", "/keys/b", "/keys/c");
    private static final int TICKS_MAX = 500;

    private record Running(RaftLoop loop, Network network) {}

    final History history = new History();
    final LoopbackHub hub;
    private final SplittableRandom random;
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final Map<Long, MemoryDisk> disks = new TreeMap<>();
    private final Map<Long, Running> running = new TreeMap<>();

    VirtualCluster(long seed, Courier courier) {
        random = new SplittableRandom(seed);
        hub = new LoopbackHub(courier);
    }

    VirtualCluster bootstrap(int count, String flags) {
        String founders = LongStream.rangeClosed(1, count).mapToObj(VirtualCluster::address)
                .collect(Collectors.joining(" "));
        for (long id = 1; id <= count; id++) {
            start(id, "bootstrap " + founders + flags);
        }
        return this;
    }

    static String address(long id) {
        return "member" + id + ":1";
    }

    MemoryDisk disk(long id) {
        return disks.computeIfAbsent(id, _ -> new MemoryDisk());
    }

    RaftLoop member(long id) {
        return running.get(id).loop();
    }

    boolean isRunning(long id) {
        return running.containsKey(id);
    }

    void start(long id, String how) {
        Options options = Options
                .parse(("7 " + id + " data " + address(id) + " http:1 " + how).split(" "));
        Executor thread = task -> tasks.add(() -> runAs(id, task));
        Network network = hub.join(id, tasks::add);
        try {
            var loop = new RaftLoop(options, disk(id), network, thread, random.split());
            running.put(id, new Running(loop, network));
            loop.start();
        } catch (IOException | SnapshotOutOfDateException failure) {
            throw new AssertionError("member " + id + " cannot start", failure);
        }
    }

    /* Only a crash of its disk may stop a member. */
    private void runAs(long id, Runnable task) {
        try {
            task.run();
        } catch (IllegalStateException failure) {
            if (!disk(id).isCrashed()) {
                throw failure;
            }
            kill(id);
        }
    }

    /** Cuts the member's power. */
    void kill(long id) {
        Running process = running.remove(id);
        if (process != null) {
            process.loop().node.stop();
            process.network().close();
            disk(id).crash();
        }
    }

    void restart(long id, Tear tear) {
        disk(id).restart(tear);
        start(id, "restart");
    }

    void restart(long id) {
        restart(id, Tear.random(random));
    }

    void wipe(long id) {
        kill(id);
        disks.remove(id);
    }

    void runTasks(int countMax) {
        for (int i = 0; i < countMax && !tasks.isEmpty(); i++) {
            tasks.remove().run();
        }
    }

    void settle() {
        runTasks(Integer.MAX_VALUE);
    }

    void tick() {
        running.values().forEach(process -> process.loop().node.tick());
        settle();
    }

    void tickUntil(String what, BooleanSupplier condition) {
        settle();
        for (int ticks = 0; !condition.getAsBoolean(); ticks++) {
            assertTrue(ticks < TICKS_MAX, what);
            tick();
        }
    }

    /** Waits for a leader that all running members follow. */
    long leader() {
        tickUntil("an election", () -> agreedLeader().isPresent());
        return agreedLeader().orElseThrow();
    }

    private Optional<Long> agreedLeader() {
        List<Long> leaders = running.keySet().stream()
                .map(id -> member(id).node.status().softState().leader()).distinct().toList();
        return leaders.stream().findFirst().filter(id -> leaders.size() == 1 && isRunning(id)
                && member(id).node.status().softState().role() == RoleName.LEADER);
    }

    Response await(CompletableFuture<Response> response) {
        tickUntil("a response", response::isDone);
        return response.join();
    }

    CompletableFuture<Response> put(long id, String key, int paddingBytes) {
        long number = history.nextNumber();
        Consumer<Response> recorder = history.put(key, number);
        return member(id).put(new Command(key, Bytes.utf8(number + " ".repeat(paddingBytes))))
                .whenComplete((response, failure) -> recorder.accept(response));
    }

    CompletableFuture<Response> get(long id, String key) {
        Consumer<Response> recorder = history.get(key);
        return member(id).get(new Command(key, Bytes.EMPTY))
                .whenComplete((response, failure) -> recorder.accept(response));
    }

    void putMany(long id, int count) {
        for (int i = 0; i < count; i++) {
            assertEquals(Response.DONE, await(put(id, KEYS.get(i % KEYS.size()), 0)));
        }
    }

    /** Sends random requests to random members. The last ones are still under way when this returns. */
    void load(int tickCount) {
        List<Long> ids = new ArrayList<>(running.keySet());
        for (int tick = 0; tick < tickCount; tick++) {
            tick();
            for (int i = 0; i < 4; i++) {
                long id = ids.get(random.nextInt(ids.size()));
                String key = KEYS.get(random.nextInt(KEYS.size()));
                var _ = random.nextBoolean() ? put(id, key, 0) : get(id, key);
                runTasks(random.nextInt(12));
            }
        }
    }

    /** Each running member must serve each key, and then a new put. */
    void assertServesLinearizably() {
        leader();
        for (long id : running.keySet()) {
            for (String key : KEYS) {
                Response response = await(get(id, key));
                assertTrue(response.status() == 200 || response.status() == 404,
                        response.toString());
            }
            putMany(id, 1);
        }
        history.assertLinearizable();
    }
}
