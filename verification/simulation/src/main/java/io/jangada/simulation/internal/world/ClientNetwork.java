// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.world;

import io.jangada.server.internal.error.EtcdError;
import io.jangada.simulation.internal.kit.Stage;
import io.jangada.simulation.internal.seed.Chance;
import io.jangada.simulation.internal.socket.ListeningSocket;
import io.jangada.simulation.internal.socket.NettyLoop;
import io.netty.channel.Channel;
import java.time.Duration;
import java.util.List;

/** Connects clients to the servers of a {@link World}. Any call may meet a fault there. */
public final class ClientNetwork implements Stage {
    static final Duration LATENCY_MIN = Duration.ofNanos(30_000);
    static final Duration LATENCY_MAX = Duration.ofMillis(3);
    private static final Duration LIFE_MIN = Duration.ofSeconds(1);

    private final World world;
    private final Chance chance;
    private final NettyLoop loop;

    public ClientNetwork(World world) {
        this.world = world;
        chance = Chance.of(world.scenario().seed(), "client network");
        loop = new NettyLoop(world.loop(), world.loops().clock());
    }

    public Channel dial(long client, ServerProcess server) {
        return server.port().dial(loop, client, chance.span(LATENCY_MIN, LATENCY_MAX));
    }

    /** This connection closes after a while, as at a load balancer. Otherwise its client would stay at a learner or a removed member. */
    @Override
    public Channel dial(long client) {
        List<ServerProcess> servers = world.processes();
        Channel channel = servers.isEmpty()
                ? new ListeningSocket(loop, ClientNetwork::close).dial(loop, client, LATENCY_MAX)
                : dial(client, chance.oneOf(servers));
        later(chance.span(LIFE_MIN, World.LONG),
                () -> later(world.idleSpells().left(), () -> close(channel)));
        return channel;
    }

    private static void close(Channel channel) {
        var _ = channel.close();
    }

    @Override
    public Trouble troubleSince(long nanos) {
        return Trouble.FAULT;
    }

    /** A world has learners, small memory limits, older versions and full disks. */
    @Override
    public boolean explains(EtcdError error, long nanos) {
        return switch (error) {
            case NOT_SUPPORTED_FOR_LEARNER, REQUEST_TOO_LARGE, NOT_CAPABLE, NO_SPACE -> true;
            default -> false;
        };
    }

    @Override
    public Chance chance() {
        return chance;
    }

    @Override
    public long nanos() {
        return world.loops().clock().nanos();
    }

    @Override
    public void later(Duration delay, Runnable task) {
        if (delay.isZero()) {
            world.loop().execute(task);
        } else {
            world.later(delay, task);
        }
    }

    @Override
    public void tell(String what) {
        world.trace().tell(what);
    }

    @Override
    public RuntimeException broken(String promise, String how) {
        return world.invariants().broken(promise, how);
    }
}
