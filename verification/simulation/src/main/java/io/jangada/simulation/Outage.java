// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation;

import io.jangada.wal.disk.Tear;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** A way in which a sleeping group loses its leader. */
enum Outage {
    /** The machine crashes, and its peers hear nothing. */
    CRASH(Fault.CRASH),
    /** The process ends, and its peers hear that it is gone. */
    KILL(Fault.KILL),
    /** The machine crashes, and is back before its peers miss it. */
    QUICK_RESTART(Fault.CRASH),
    /** The process stands still. */
    PAUSE(Fault.PAUSE),
    /** The process and its clock stand still. */
    SUSPENSION(Fault.SUSPEND),
    /** The host hears its peers, but they do not hear it. */
    OUTGOING_CUT(Fault.PARTITION),
    /** The peers hear the host, but it does not hear them. */
    INCOMING_CUT(Fault.PARTITION),
    /** All links of the host are cut. */
    ISOLATION(Fault.PARTITION),
    /** The leader stops one group, and its host goes on. */
    GROUP_STOP(Fault.KILL);

    private final Fault fault;

    Outage(Fault fault) {
        this.fault = fault;
    }

    static List<Outage> allowedBy(Set<Fault> faults) {
        return Stream.of(values()).filter(outage -> faults.contains(outage.fault)).toList();
    }

    boolean hitsOneGroup() {
        return this == GROUP_STOP;
    }

    boolean cutsLinks() {
        return fault == Fault.PARTITION;
    }

    /** Begins the outage of {@code leader}, and returns its repair. */
    Runnable begin(World world, Shard shard, Shard.Running leader) {
        Seat seat = world.seat(leader.id());
        MemberLoops loops = leader.process().loops();
        return switch (this) {
            case CRASH -> {
                world.crash(seat, Tear.LOSE_ALL);
                yield () -> world.start(seat);
            }
            case KILL -> {
                world.kill(seat);
                yield () -> world.start(seat);
            }
            case QUICK_RESTART -> {
                world.crash(seat, Tear.LOSE_ALL);
                world.start(seat);
                yield () -> {};
            }
            case PAUSE -> {
                loops.pause();
                yield loops::wake;
            }
            case SUSPENSION -> {
                loops.suspend();
                yield loops::wake;
            }
            case OUTGOING_CUT, INCOMING_CUT, ISOLATION -> {
                world.present().stream().filter(peer -> peer != seat)
                        .forEach(peer -> cut(world.wires(), seat.id(), peer.id()));
                yield world.wires()::healForGood;
            }
            case GROUP_STOP -> {
                shard.placement().hold(seat.id());
                yield () -> shard.placement().release(seat.id());
            }
        };
    }

    private void cut(Wires wires, long host, long peer) {
        if (this != INCOMING_CUT) {
            wires.cut(host, peer);
        }
        if (this != OUTGOING_CUT) {
            wires.cut(peer, host);
        }
    }
}
