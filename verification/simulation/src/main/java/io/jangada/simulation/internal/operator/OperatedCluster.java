// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.operator;

import io.jangada.raft.model.Message;
import io.jangada.raftnode.RaftNode;
import io.jangada.simulation.internal.hosts.Journal;
import io.jangada.simulation.internal.hosts.SimCluster;
import io.jangada.simulation.internal.hosts.SimMember;
import io.jangada.simulation.internal.kit.BrokenPromise;
import io.jangada.simulation.internal.kit.Testbed;
import io.jangada.simulation.internal.kit.Trace;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The five hosts and the few groups on which the {@link Operator} works. */
public final class OperatedCluster {
    private static final int HOST_COUNT = 5;
    /** A host reports a stall within 1.5 s, and a transfer that has just begun may take an election timeout. */
    private static final Duration STALL_KNOWN = Duration.ofSeconds(4);

    public final Testbed bed;
    final SimCluster sim;
    final boolean balances;
    private final List<OperatedHost> hosts;
    private final Map<Long, OperatedGroup> groups = new TreeMap<>();

    public OperatedCluster(long seed, Trace trace) {
        bed = new Testbed(seed, "operator", trace);
        sim = new SimCluster(bed, HOST_COUNT);
        balances = bed.chance.once(2);
        if (bed.chance.once(3)) {
            sim.links.neverLocate();
        }
        hosts = sim.ids.stream().map(id -> new OperatedHost(id, this)).toList();
        sim.links.tap((from, _, message) -> {
            if (host(message.to()).blockedFor().compareTo(STALL_KNOWN) > 0
                    && message instanceof Message.TimeoutNow) {
                bed.broke(new BrokenPromise("a blocked host gets no leader",
                        "host " + from + " hands over to host " + message.to()));
            }
        });
    }

    public List<OperatedHost> hosts() {
        return hosts;
    }

    public OperatedHost host(long id) {
        return hosts.get((int) id - 1);
    }

    List<OperatedGroup> groups() {
        return List.copyOf(groups.values());
    }

    /** Adds a group. The hosts will destroy an earlier generation of it. */
    public void add(OperatedGroup group) {
        bed.tell(group + " begins on " + group.founders);
        groups.put(group.number, group);
    }

    public void reconcile() throws IOException {
        for (OperatedHost host : hosts) {
            host.reconcile();
        }
    }

    /** The member that leads {@code group} in the highest term. */
    Optional<RaftNode<Journal.Sum>> leader(OperatedGroup group) {
        return sim.leaders(group).findFirst().map(SimMember::node);
    }
}
