// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.world;

import io.jangada.mvcc.MvccStore;
import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.RaftNode;
import io.jangada.server.StartException;
import io.jangada.server.config.ConfigException;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.internal.apply.ApplyResult;
import io.jangada.server.internal.lifecycle.AssembledMember;
import io.jangada.server.internal.member.LocalMember;
import io.jangada.server.internal.sizes.Sizes;
import io.jangada.server.internal.trace.Sampler;
import io.jangada.simulation.internal.check.LogSpace;
import io.jangada.simulation.internal.check.RunningMember;
import io.jangada.simulation.internal.kit.LogLimits;
import io.jangada.simulation.internal.kit.MemberFiles;
import io.jangada.simulation.internal.kit.MemberLoops;
import io.jangada.simulation.internal.platform.VirtualHome;
import io.jangada.simulation.internal.platform.VirtualPlatform;
import io.jangada.simulation.internal.socket.ListeningSocket;
import io.jangada.simulation.internal.socket.NettyLoop;
import java.io.IOException;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/** One process of a {@link World}: a whole server, and the further groups that share its host. */
public final class ServerProcess implements RunningMember {
    private static final Sizes SIZES = new Sizes(256L << 20, 128L << 20, 2);

    private final World world;
    private final long id;
    private final MemberLoops loops;
    private final AssembledMember server;
    private final LocalMember member;
    private final ListeningSocket port;
    private final EventLoop application;
    private final LogSpace space;
    private final Consumer<Throwable> firstFailure;
    private boolean hasFailed;

    /**
     * Starts a process on {@code seat}. If that fails, the caller ends {@code loops}.
     *
     * @param firstFailure learns at once why the server stops, since a fault may end the process before it has stopped
     * @throws IOException if one of the further groups cannot start
     */
    ServerProcess(World world, Seat seat, MemberLoops loops, SplittableRandom random,
            Consumer<Throwable> firstFailure) throws StartException, ConfigException, IOException {
        this.world = world;
        this.loops = loops;
        this.firstFailure = firstFailure;
        id = seat.id();
        space = new LogSpace(world.scenario(), LogLimits.of(world.scenario()));

        SeedTuning tuning = new SeedTuning(world, seat, loops);
        ServerConfig config = tuning.config();
        var home = new VirtualHome(MemberFiles.identity(id, seat.founders()), seat.disk(),
                seat.backend(), world.wires().join(id), random);
        server = new AssembledMember(config, tuning.options(),
                new VirtualPlatform(config, loops, home, SIZES, tuning), VirtualPlatform.STOPS);
        server.start(Sampler.NONE);
        member = server.member().orElseThrow();
        application = loops.loop("clients-" + id, this::unexpected);
        port = new ListeningSocket(new NettyLoop(application, loops.clock()),
                server.clientPorts()::accept);

        node().addObserver(world.flags().observer());
        node().addObserver(new ProcessObserver(world, this));
        LazySpells.start(world.scenario().seed(), node(), application);
        seat.quietGroup().start(host(), seat, world);
        world.shards().reconcile(this);
    }

    private void unexpected(Throwable thrown) {
        throw world.invariants().unexpected(id, thrown);
    }

    /** Stops the server after a {@code failure} in one of the further groups, which it does not know. */
    public void failed(Throwable failure) {
        report(failure);
        server.failed(failure);
    }

    /** Passes the first failure on. If it is the server's own, the server must stop by itself. */
    void report(Throwable failure) {
        if (!hasFailed) {
            hasFailed = true;
            firstFailure.accept(failure);
        }
    }

    /** Completes when the server has stopped by itself: normally after its removal, and exceptionally after a failure. */
    CompletableFuture<Void> stopped() {
        return server.stopped();
    }

    /** Whether the server has finished its start. Before that, calls may wait at its port. */
    public boolean isReady() {
        return server.ready().state() == Future.State.SUCCESS;
    }

    public boolean hasFailed() {
        return hasFailed;
    }

    public boolean isRunning() {
        return world.seat(id).process().filter(this::equals).isPresent();
    }

    @Override
    public long id() {
        return id;
    }

    @Override
    public MemberLoops loops() {
        return loops;
    }

    LogSpace space() {
        return space;
    }

    RaftHost host() {
        return server.host();
    }

    @Override
    public RaftNode<ApplyResult> node() {
        return member.node();
    }

    /** Whether the server runs, and knows that it was added as a learner. */
    public boolean isLearner() {
        return isRunning() && !hasFailed() && !member.status().stopped() && member.isLearner();
    }

    public MvccStore store() {
        return member.store();
    }

    ListeningSocket port() {
        return port;
    }

    /** The loop that serves the clients' connections, and calls the library for the further groups. */
    public EventLoop application() {
        return application;
    }
}
