// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.store;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.ChangeResult;
import io.jangada.raftnode.HostStatus;
import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.ReadResult;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Makes this host match the {@link ShardMap}, and carries out the plans of the shards that it leads. It stores nothing, and each step can
 * be repeated. So after a failure or a crash, the next round on the next leader continues. For one thread.
 */
final class Steward {
    private static final System.Logger LOGGER = System.getLogger(Steward.class.getName());
    private static final Duration PAUSE = Duration.ofMillis(500);
    private static final Duration CATCH_UP = Duration.ofSeconds(30);
    private static final int STEPS_MAX = 32;

    private final RaftHost host;
    private final LocalGroups groups;
    private final StoreClient store;
    /** The steps that are under way, by shard. */
    private final Map<Long, CompletableFuture<?>> steps = new HashMap<>();
    private String lastStatus = "";

    Steward(RaftHost host, LocalGroups groups, StoreClient store) {
        this.host = host;
        this.groups = groups;
        this.store = store;
    }

    void runUntil(CountDownLatch stop) throws IOException, InterruptedException {
        do {
            steps.values().removeIf(CompletableFuture::isDone);
            try {
                ShardMap map = store.currentMap();
                for (Shard shard : map.shards()) {
                    tend(shard, map);
                }
                printStatus(map);
            } catch (StoreException e) { // The shards that run need no directory.
                LOGGER.log(System.Logger.Level.WARNING, "no shard map: " + e.getMessage());
            }
        } while (!stop.await(PAUSE.toMillis(), TimeUnit.MILLISECONDS));
    }

    private void tend(Shard shard, ShardMap map) throws IOException {
        if (!shard.runners().contains(host.memberId())) {
            groups.destroy(shard.id()); // The map drops a host only after the group has removed it.
            return;
        }
        LocalGroups.Running local = groups.run(shard, map);
        switch (shard.plan()) {
            case Shard.Stay() -> {
            }
            case Shard.Move(long from, long to) -> onLeader(shard, local,
                    () -> local.node().membership().move(from, map.member(to), CATCH_UP)
                            .thenCompose(result -> finishIf(
                                    result instanceof ChangeResult.Done, shard)));
            case Shard.Split _ -> split(shard, local, map);
        }
    }

    /*
     * 1. The parent's leader proposes the split.
     * 2. Each host starts the child after its own parent has split. A child that started earlier would not take the parent's rows.
     * 3. The child's leader ends the plan after a read, which proves that a majority has the child's state.
     */
    private void split(Shard shard, LocalGroups.Running parent, ShardMap map) throws IOException {
        Shard upper = shard.outcome().getLast();
        Slots owned = parent.machine().slots();
        if (owned.contains(upper.slots().from())) {
            Bytes command = Bytes.utf8("split " + upper.id() + " " + upper.slots().from());
            onLeader(shard, parent, () -> parent.node().propose(command));
        } else if (!owned.equals(Slots.NONE)) {
            LocalGroups.Running child = groups.run(upper, map);
            onLeader(shard, child, () -> child.node().readIndex()
                    .thenCompose(result -> finishIf(result instanceof ReadResult.Ready, shard)));
        }
    }

    private void onLeader(Shard shard, LocalGroups.Running group,
            Supplier<CompletableFuture<?>> step) {
        if (steps.size() < STEPS_MAX && group.node().status().isLeader()) {
            steps.computeIfAbsent(shard.id(), _ -> step.get());
        }
    }

    private CompletableFuture<?> finishIf(boolean isDone, Shard shard) {
        return isDone ? store.finish(shard) : CompletableFuture.completedFuture(null);
    }

    private void printStatus(ShardMap map) {
        HostStatus now = host.status();
        String status = "host=%d groups=%d leaders=%d leaderless=%d abstaining=%d plans=%d"
                .formatted(
                        host.memberId(), now.groups(), now.leaders(), now.leaderless(),
                        now.abstaining(),
                        map.planCount());
        if (!status.equals(lastStatus)) {
            System.out.println(status);
            lastStatus = status;
        }
    }
}
