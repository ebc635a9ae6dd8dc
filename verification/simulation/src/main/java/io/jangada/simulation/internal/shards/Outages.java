// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.shards;

import io.jangada.simulation.internal.kit.MemberLoops;
import io.jangada.simulation.internal.kit.Outage;
import io.jangada.simulation.internal.network.Wires;
import io.jangada.simulation.internal.world.Seat;
import io.jangada.simulation.internal.world.Shard;
import io.jangada.simulation.internal.world.World;
import io.jangada.wal.disk.Tear;

/** Takes the leader of a shard away. */
public final class Outages {
    private Outages() {}

    /** Begins {@code outage} for {@code leader}, and returns its repair. */
    public static Runnable begin(Outage outage, World world, Shard shard, Shard.Running leader) {
        Seat seat = world.seat(leader.id());
        MemberLoops loops = leader.process().loops();
        return switch (outage) {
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
                        .forEach(peer -> cut(outage, world.wires(), seat.id(), peer.id()));
                yield world.wires()::healForGood;
            }
            case GROUP_STOP -> {
                shard.placement().hold(seat.id());
                yield () -> shard.placement().release(seat.id());
            }
        };
    }

    private static void cut(Outage outage, Wires wires, long host, long peer) {
        if (outage != Outage.INCOMING_CUT) {
            wires.cut(host, peer);
        }
        if (outage != Outage.OUTGOING_CUT) {
            wires.cut(peer, host);
        }
    }
}
