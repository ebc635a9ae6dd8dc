// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.peers;

import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.protocol.internal.PeerMessage.HostHeartbeat;
import io.jangada.raftnode.protocol.internal.Row;
import io.jangada.raftnode.protocol.internal.RowChanges;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * The exchange of {@link HostHeartbeat}s with one peer. Its pace follows the shortest election timeout of the groups that the
 * two hosts have shared. Belongs to the node loop.
 */
final class HeartbeatExchange {
    /** Changes and confirmations wait this long, so that one heartbeat carries those of many groups. */
    private static final long GATHER_NANOS = Duration.ofMillis(5).toNanos();
    /** The number of intervals after which this host repeats changes that the peer has not confirmed. */
    private static final int REPEAT_INTERVALS = 2;
    /** Changes do not wait for the interval, so it may be longer than that of a group. */
    private static final int BEATS_PER_TIMEOUT = 4;
    private static final long INTERVAL_NANOS_MIN = Duration.ofMillis(1).toNanos();
    private static final long INTERVAL_NANOS_MAX = Duration.ofSeconds(1).toNanos();
    private static final long TIMEOUT_NANOS_MAX = Duration.ofSeconds(10).toNanos();

    private final EventLoop nodeLoop;
    private final Consumer<HostHeartbeat> out;
    private final SentRows own;
    private final ReceivedRows copy;
    private final LongConsumer changed;
    private long intervalNanos = INTERVAL_NANOS_MAX;
    private long timeoutNanos = TIMEOUT_NANOS_MAX;
    /** The sum of this host's own intervals, so that its own pause does not count as the peer's silence. */
    private long silentNanos;
    private boolean isAlive;
    private int intervalsToRepeat;
    private boolean isSendScheduled;

    /** @param changed receives each group for which {@link #row} has changed */
    HeartbeatExchange(EventLoop nodeLoop, Consumer<HostHeartbeat> out, SentRows own,
            LongConsumer changed) {
        this.nodeLoop = nodeLoop;
        this.out = out;
        this.own = own;
        this.changed = changed;
        copy = new ReceivedRows(group -> {
            if (isAlive) {
                changed.accept(group);
            }
        });
    }

    /** Tells the peer this member's part in a group. */
    void tell(GroupConfig group, Row row) {
        long tickNanos = group.tick().toNanos();
        intervalNanos = Math.min(intervalNanos, Math.max(tickNanos * group.heartbeatTicks(),
                tickNanos * group.electionTimeoutTicks() / BEATS_PER_TIMEOUT));
        timeoutNanos = Math.min(timeoutNanos, tickNanos * group.electionTimeoutTicks());
        if (own.put(group.group(), row) && intervalsToRepeat == 0) {
            sendSoon();
        }
    }

    /** The peer's part in {@code group}. A silent peer is absent from all groups. */
    Row row(long group) {
        return isAlive ? copy.row(group) : Row.ABSENT;
    }

    /** The groups that ran on the peer when this host last heard it. */
    List<Long> groups() {
        return copy.groups();
    }

    long intervalNanos() {
        return intervalNanos;
    }

    /** For how long this host has not heard the peer. */
    long silentNanos() {
        return silentNanos;
    }

    /** Whether neither host has anything to tell the other. */
    boolean isUnused() {
        return isSilent() && !own.hasRunningGroups();
    }

    private boolean isSilent() {
        return silentNanos > timeoutNanos;
    }

    void receive(HostHeartbeat heartbeat) {
        silentNanos = 0;
        intervalNanos = Math.clamp(heartbeat.intervalNanos(), INTERVAL_NANOS_MIN, intervalNanos);
        RowChanges changes = heartbeat.changes();
        copy.apply(changes);
        alive(!heartbeat.isStalled());
        if (own.confirm(heartbeat.copy())) {
            intervalsToRepeat = 0;
        }
        boolean owesConfirmation = heartbeat.isStalled() || !copy.position().equals(changes.from());
        if (owesConfirmation || (intervalsToRepeat == 0 && !own.isConfirmed())) {
            sendSoon();
        }
    }

    /** Records that the peer's process has ended. */
    void gone() {
        alive(false);
    }

    /** Lets one interval pass. */
    void tick() {
        silentNanos += intervalNanos;
        if (isSilent()) {
            alive(false);
        }
        intervalsToRepeat = Math.max(0, intervalsToRepeat - 1);
        if (own.hasRunningGroups() || !own.isConfirmed()) {
            send();
        }
    }

    private void alive(boolean now) {
        if (isAlive != now) {
            isAlive = now;
            copy.groups().forEach(changed::accept);
        }
    }

    private void sendSoon() {
        if (!isSendScheduled) {
            isSendScheduled = true;
            nodeLoop.schedule(() -> {
                isSendScheduled = false;
                send();
            }, Math.min(GATHER_NANOS, intervalNanos));
        }
    }

    /* A silent peer gets no rows. If it still hears this host, it must not rely on its copy, which may name leaders that have stepped down. */
    private void send() {
        boolean mayCarryRows = intervalsToRepeat == 0 && !isSilent();
        RowChanges changes = own.unconfirmed(mayCarryRows ? RowChanges.ROWS_MAX : 0);
        if (intervalsToRepeat == 0 && !own.isConfirmed()) {
            intervalsToRepeat = REPEAT_INTERVALS;
        }
        boolean isStalled = isSilent() && !own.isConfirmed();
        out.accept(new HostHeartbeat(intervalNanos, isStalled, copy.position(), changes));
    }
}
