// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.world;

import io.jangada.simulation.Fault;
import io.jangada.simulation.internal.seed.Chance;
import io.jangada.simulation.internal.seed.Seeds;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The groups that run beside the server's group in a seed with many groups. They share its hosts, so every fault of a machine, a disk or a
 * link hits them too. Other seeds and forced clusters have none. A restored cluster draws a seed of its own, which decides again.
 */
public final class Shards {
    /** Above the numbers of the server's group and of the {@link QuietGroup}s. */
    private static final long FIRST_GROUP = 1_001;
    private static final int COUNT_MIN = 6;
    private static final int COUNT_MAX = 24;

    private final World world;
    private final Chance chance;
    private final Map<Long, Shard> shards = new TreeMap<>();
    private List<Long> hosts = List.of();
    private boolean isReconciling;

    Shards(World world) {
        this.world = world;
        chance = Chance.of(world.scenario().seed(), "shards");
    }

    static boolean isShard(long group) {
        return group >= FIRST_GROUP;
    }

    /** Spreads the seed's shards over {@code founders}. Most have three voters; some have one on each host. */
    void place(List<Long> founders) {
        if (!Seeds.hasShards(world.scenario().seed())) {
            return;
        }
        hosts = List.copyOf(founders);
        int count = chance.between(COUNT_MIN, COUNT_MAX);
        world.trace().tell("the hosts run " + count + " shards");
        for (long group = FIRST_GROUP; group < FIRST_GROUP + count; group++) {
            shards.put(group, new Shard(world, group, new Placement(0, drawVoters())));
        }
    }

    private List<Long> drawVoters() {
        List<Long> voters = new ArrayList<>(hosts);
        int voterCount = chance.once(6) ? hosts.size() : 3;
        while (voters.size() > voterCount) {
            voters.remove(chance.oneOf(voters));
        }
        return voters;
    }

    /** Replaces {@code old}, which runs nowhere, by an empty shard with its number. Old messages may still be on their way. */
    public void beginNextGeneration(Shard old) {
        shards.put(old.group(), new Shard(world, old.group(), old.placement().next(drawVoters())));
    }

    /** Stops, destroys and starts shards in {@code process}, as their placements demand. */
    public void reconcile(ServerProcess process) throws IOException {
        isReconciling = true;
        try {
            for (Shard shard : shards.values()) {
                shard.reconcile(process);
            }
        } finally {
            isReconciling = false;
        }
    }

    /** Whether a blocking call of a host is in progress. No time may pass in it, because it would hold up the whole simulator. */
    boolean isReconciling() {
        return isReconciling;
    }

    /** Whether the hosts move leaders by themselves, by priorities and with the balancer. */
    public boolean moveLeaders() {
        return !isEmpty() && world.scenario().faults().contains(Fault.TRANSFER)
                && Chance.of(world.scenario().seed(), "balancer").once(2);
    }

    /** The priorities of {@code group}. Most groups have none. */
    Map<Long, Integer> priorities(long group) {
        Chance own = Chance.of(world.scenario().seed(), "priorities " + group);
        return moveLeaders() && own.once(3) ? Map.of(own.oneOf(hosts), 1) : Map.of();
    }

    /** The size of the apply pool of {@code host}. */
    int applyThreads(long host) {
        return isEmpty()
                ? 1
                : Chance.of(world.scenario().seed(), "apply pool " + host).between(1, 3);
    }

    public boolean isEmpty() {
        return shards.isEmpty();
    }

    public List<Shard> all() {
        return List.copyOf(shards.values());
    }

    public Optional<Shard> find(long group) {
        return Optional.ofNullable(shards.get(group));
    }

    /** The hosts that may run shards. The server's group never removes them, since that would end their processes. */
    public List<Long> hosts() {
        return hosts;
    }

    /** The shards that have a member on {@code host}. */
    public List<Shard> on(long host) {
        return shards.values().stream().filter(shard -> shard.placement().hasData(host)).toList();
    }

    /** Whether every shard would survive the loss of one disk. */
    public boolean mayLoseADisk() {
        return shards.values().stream().allMatch(Shard::mayLoseADisk);
    }

    public boolean areSettled() {
        return shards.values().stream().allMatch(Shard::isSettled);
    }
}
