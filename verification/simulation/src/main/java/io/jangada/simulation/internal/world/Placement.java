// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.world;

import io.jangada.raftnode.GroupStart;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Says on which hosts one generation of a {@link Shard} should run, and which hosts should destroy their data of its number. */
public final class Placement {
    private final int generation;
    private final Set<Long> hosts;
    /** The hosts on which the shard should stay stopped for now. */
    private final Set<Long> held = new HashSet<>();
    /** The hosts that have data of an earlier generation, or of a member that has moved away. */
    private final Set<Long> outdated = new HashSet<>();
    /** The hosts that have not started the shard yet. */
    private final Set<Long> unstarted;
    private GroupStart start = GroupStart.NEW;
    private boolean isMoving;
    private boolean isRetired;

    Placement(int generation, List<Long> founders) {
        this.generation = generation;
        hosts = new TreeSet<>(founders);
        unstarted = new HashSet<>(founders);
    }

    /** The placement of the next generation. */
    Placement next(List<Long> founders) {
        Placement next = new Placement(generation + 1, founders);
        next.outdated.addAll(hosts);
        return next;
    }

    int generation() {
        return generation;
    }

    public List<Long> hosts() {
        return List.copyOf(hosts);
    }

    /** Whether {@code some} include more than half of the shard's hosts. */
    public boolean isMajority(Set<Long> some) {
        return 2 * hosts.stream().filter(some::contains).count() > hosts.size();
    }

    /** How a host without data starts the shard. */
    GroupStart start() {
        return start;
    }

    boolean shouldRun(long host) {
        return hosts.contains(host) && !held.contains(host) && !isRetired;
    }

    boolean shouldDestroy(long host) {
        return outdated.contains(host);
    }

    /** Whether {@code host} is a member, and has started this generation. */
    boolean hasData(long host) {
        return hosts.contains(host) && !unstarted.contains(host);
    }

    /** Whether no change is in progress. */
    boolean isSteady() {
        return !isMoving && !isRetired && outdated.isEmpty() && unstarted.isEmpty()
                && held.isEmpty();
    }

    void started(long host) {
        unstarted.remove(host);
    }

    void destroyed(long host) {
        outdated.remove(host);
    }

    public void hold(long host) {
        held.add(host);
    }

    public void release(long host) {
        held.remove(host);
    }

    public void beginMove(long to) {
        isMoving = true;
        start = GroupStart.JOIN;
        hosts.add(to);
        unstarted.add(to);
    }

    public void endMove(long from) {
        isMoving = false;
        hosts.remove(from);
        outdated.add(from);
    }

    /** Ends this generation on all hosts. */
    public void retire() {
        isRetired = true;
    }

    public boolean isRetired() {
        return isRetired;
    }
}
