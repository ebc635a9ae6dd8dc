// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.liveness;

import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.host.HostParts;
import io.jangada.raftnode.loops.GroupClock;
import io.jangada.raftnode.loops.TickQueue;
import io.jangada.raftnode.protocol.internal.GroupSet;
import io.jangada.raftnode.protocol.internal.PeerMessage.HostHeartbeat;
import io.jangada.raftnode.protocol.internal.PeerMessage.Introduction;
import io.jangada.raftnode.protocol.internal.Row;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;

/**
 * Knows which groups run on which peers, and who leads them. One exchange of heartbeats with each {@link PeerHost} stands for all groups
 * that the two hosts share, so idle groups can {@link Sleep} (ADR 24).
 *
 * <p>A host with one group would gain nothing. So it takes part only once it has a second group, or gets a peer's heartbeat.
 *
 * <p>Belongs to the node loop, unless a method says otherwise.
 */
public final class Liveness {
    /** Learns of the groups that run on a peer, but not on this host. */
    public interface Unknown {
        void heard(long group, long peer);

        void groupStarted();
    }

    private record Arrival(long peer, HostHeartbeat heartbeat) {}

    /** After this time, {@link Unknown} hears again of the groups that still do not run here. */
    private static final long UNKNOWN_NANOS = Duration.ofSeconds(11).toNanos();

    private final HostParts host;
    private final GroupClock clock;
    private final TickQueue ticks;
    private final Unknown unknown;
    private final Map<Long, Sleep> groups = new HashMap<>();
    private final Map<Long, PeerHost> peers = new TreeMap<>();
    private final Map<Long, Introduction> introductions = new HashMap<>();
    /** Filled by the network's threads. Each tick empties it first, so a backlog of the node loop does not look like silence. */
    private final Queue<Arrival> arrivals = new ConcurrentLinkedQueue<>();
    private final long phaseNanos;
    private long lastTableId;
    private boolean isOn;
    private boolean isUnknownScheduled;
    /** Whether a group has started since the last {@link #scheduleUnknown}. */
    private boolean hasStartedGroup;

    /** @param run a random number for this run of the member */
    public Liveness(HostParts host, long run, Unknown unknown) {
        this.host = host;
        this.unknown = unknown;
        clock = new GroupClock(host.loops().clock());
        ticks = new TickQueue(host.nodeLoop(), host.loops().clock());
        lastTableId = run;
        phaseNanos = run >>> Integer.SIZE;
    }

    /** The clock of all groups. The heartbeats check it for suspensions, since sleeping groups do not. Any thread. */
    public GroupClock clock() {
        return clock;
    }

    /** Runs the ticks of the groups that are awake. Any thread may call this accessor. */
    public TickQueue ticks() {
        return ticks;
    }

    /** Takes the heartbeat of {@code peer}. Any thread. */
    public void receive(long peer, HostHeartbeat heartbeat) {
        arrivals.add(new Arrival(peer, heartbeat));
        host.nodeLoop().executeInPlace(this::takeArrivals);
    }

    private void takeArrivals() {
        for (Arrival next = arrivals.poll(); next != null; next = arrivals.poll()) {
            isOn = true;
            HostHeartbeat heartbeat = next.heartbeat();
            change(next.peer(), peer -> peer.receive(heartbeat));
        }
    }

    /** Wakes all groups if {@code peer} now runs an earlier release, or if the state of its disk has changed. Any thread. */
    public void receive(long peer, Introduction now) {
        host.nodeLoop().execute(() -> {
            boolean wasOlder = isOlder(peer);
            Introduction before = introductions.put(peer, now);
            if (isOlder(peer) != wasOlder || !now.fullDisks()
                    .equals(before == null ? GroupSet.NONE : before.fullDisks())) {
                groups.values().forEach(Sleep::wake);
            }
        });
    }

    /** Records that the process of {@code peer} has ended. Any thread. */
    public void gone(long peer) {
        host.nodeLoop().execute(() -> {
            PeerHost known = peers.get(peer);
            if (known != null) {
                known.gone();
            }
        });
    }

    /** This host's random shift of the ticks of groups that wake. */
    long phaseNanos() {
        return phaseNanos;
    }

    void add(long group, Sleep sleep) {
        groups.put(group, sleep);
        isOn |= groups.size() > 1;
        unknown.groupStarted();
        hasStartedGroup = true;
    }

    void remove(long group, Sleep sleep) {
        groups.remove(group, sleep);
    }

    /** Whether this host exchanges heartbeats. Until then, its group does not sleep. */
    boolean isOn() {
        return isOn;
    }

    /** Whether {@code peer} runs a release that sends no heartbeats by host. */
    boolean isOlder(long peer) {
        Introduction last = introductions.get(peer);
        return last != null && !last.knowsManyGroups();
    }

    /** The part of {@code peer} in {@code group}. A peer of an earlier release always waits for the leader's heartbeats. */
    Row row(long peer, long group) {
        if (isOlder(peer)) {
            return Row.WAITS;
        }
        PeerHost known = peers.get(peer);
        return known == null ? Row.ABSENT : known.row(group);
    }

    /** The peers that say that they run {@code group}, in a new set. */
    Set<Long> peersWith(long group) {
        Set<Long> with = new TreeSet<>();
        peers.forEach((id, peer) -> {
            if (!peer.row(group).isAbsent()) {
                with.add(id);
            }
        });
        return with;
    }

    /** For how long this host has not heard {@code peer}. */
    long silentNanos(long peer) {
        PeerHost known = peers.get(peer);
        return known == null ? 0 : known.silentNanos();
    }

    void tell(long peer, GroupConfig group, Row row) {
        change(peer, known -> known.tell(group, row));
    }

    /* Starts the exchange if it is new, and restarts its timer if the change has altered the interval. */
    private void change(long id, Consumer<PeerHost> change) {
        PeerHost peer = peers.get(id);
        long intervalNanos = peer == null ? 0 : peer.intervalNanos();
        if (peer == null) {
            peer = new PeerHost(host, id, new OwnTable(() -> ++lastTableId),
                    group -> rowChanged(id, group));
            peers.put(id, peer);
        }
        change.accept(peer);
        if (peer.intervalNanos() != intervalNanos) {
            schedule(id, peer, peer.intervalNanos());
        }
    }

    /* Ticks fall on multiples of the interval, so the loop wakes once for all peers. */
    private void schedule(long id, PeerHost peer, long intervalNanos) {
        host.nodeLoop().schedule(() -> tick(id, peer, intervalNanos),
                intervalNanos - Math.floorMod(clock.nanos(), intervalNanos));
    }

    private void tick(long id, PeerHost peer, long intervalNanos) {
        takeArrivals();
        if (peer.intervalNanos() != intervalNanos) {
            return; // A timer with a shorter interval has taken over.
        }
        if (peer.isUnused()) {
            peers.remove(id);
            peer.gone();
            return;
        }
        if (!isOlder(id)) {
            peer.tick();
        }
        schedule(id, peer, intervalNanos);
    }

    private void rowChanged(long peer, long group) {
        Sleep sleep = groups.get(group);
        if (sleep != null) {
            sleep.rowChanged(peer);
        } else if (!row(peer, group).isAbsent()) {
            unknown.heard(group, peer);
            scheduleUnknown();
        }
    }

    private void scheduleUnknown() {
        if (!isUnknownScheduled) {
            isUnknownScheduled = true;
            hasStartedGroup = false;
            host.nodeLoop().schedule(this::repeatUnknown, UNKNOWN_NANOS);
        }
    }

    private void repeatUnknown() {
        isUnknownScheduled = false;
        if (hasStartedGroup) {
            scheduleUnknown();
        }
        peers.forEach(
                (id, peer) -> peer.groups().stream().filter(group -> !groups.containsKey(group))
                        .forEach(group -> unknown.heard(group, id)));
    }
}
