// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server;

import io.jangada.network.Network;
import io.jangada.raftnode.RaftStatus;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.ServerOptions;
import io.jangada.server.internal.lifecycle.AssembledMember;
import io.jangada.server.internal.lifecycle.RealPlatform;
import io.jangada.server.internal.lifecycle.StopExceptions;
import io.jangada.server.internal.member.LocalMember;
import io.jangada.server.internal.text.StartErrors;
import io.jangada.server.internal.trace.Sampler;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/** A running member: consensus, store and API in this process. docs/library/embedding-server.md shows its use. Thread-safe. */
public final class EtcdServer implements AutoCloseable {
    private final AssembledMember running;

    private EtcdServer(ServerConfig config, ServerOptions options, UnaryOperator<Network> wires,
            Sampler sampler) throws StartException {
        Libraries.check();
        try {
            running = new AssembledMember(config, options, new RealPlatform(config, wires),
                    new StopExceptions(RebuildNeededException::new, DiskFailedException::of));
        } catch (LinkageError mixedJars) {
            throw StartErrors.because(mixedJars);
        }
        running.start(sampler);
    }

    /**
     * Starts a member. Blocks while it reads the disk, but does not wait for a leader. If the member finds that its state must be rebuilt,
     * it has already stopped when this method returns: {@link #stopped} ends with a {@link RebuildNeededException}. If its peers show that it
     * must not serve, {@link #stopped} ends with a {@link StartException}, however early that happens.
     *
     * @throws StartException if a port is in use; if the data directory is locked, damaged, unreadable or another member's; or if it is new
     *     and the flags for the initial cluster do not fit together. If a port is in use, nothing is written except certificates that the
     *     member makes for itself
     */
    public static EtcdServer start(ServerConfig config) throws StartException {
        return start(config, ServerOptions.DEFAULT);
    }

    /**
     * Starts a member with other options than the defaults.
     *
     * @throws StartException as {@link #start(ServerConfig)}
     */
    public static EtcdServer start(ServerConfig config, ServerOptions options)
            throws StartException {
        return startTraced(config, options, Sampler.NONE);
    }

    /**
     * Starts a member with a modified network to its peers: for tests that disconnect it.
     *
     * @param wires wraps the member's network
     * @throws StartException as {@link #start(ServerConfig)}
     */
    public static EtcdServer start(ServerConfig config, UnaryOperator<Network> wires)
            throws StartException {
        return new EtcdServer(config, ServerOptions.DEFAULT, wires, Sampler.NONE);
    }

    /**
     * Starts a member with distributed tracing.
     *
     * @param sampler chooses calls, and gets their timelines
     * @throws StartException as {@link #start(ServerConfig)}
     */
    public static EtcdServer startTraced(ServerConfig config, Sampler sampler)
            throws StartException {
        return startTraced(config, ServerOptions.DEFAULT, sampler);
    }

    /**
     * Starts a member with distributed tracing, and with other options than the defaults.
     *
     * @throws StartException as {@link #start(ServerConfig)}
     */
    public static EtcdServer startTraced(ServerConfig config, ServerOptions options,
            Sampler sampler) throws StartException {
        return new EtcdServer(config, options, UnaryOperator.identity(), sampler);
    }

    /** Lets the leases expire earlier by {@code span}, if this member leads: for tests that cannot wait. */
    public void advanceLeases(Duration span) {
        running.advanceLeases(span);
    }

    /** This member's role, term and leader, without a call through the API and its permissions. Empty until its group has started. */
    public Optional<RaftStatus> raftStatus() {
        return member().map(LocalMember::status);
    }

    /** The member that is served; empty before it has started. Any thread. */
    Optional<LocalMember> member() {
        return running.member();
    }

    /** Stops the member as if one of its loops had thrown {@code failure}. */
    void failed(Throwable failure) {
        running.failed(failure);
    }

    /**
     * Completes when this member serves clients and votes, so that another member may stop; exceptionally if it stops before. A member that
     * was added as a learner only has to serve.
     */
    public CompletableFuture<Void> ready() {
        return running.ready();
    }

    /**
     * Completes when this member has stopped; exceptionally, with the failure, if it was not asked to stop. After a
     * {@link RebuildNeededException} or a {@link DiskFailedException}, start it again with the same configuration.
     */
    public CompletableFuture<Void> stopped() {
        return running.stopped();
    }

    /** The addresses of the gRPC ports, with the port numbers that were bound. */
    public List<InetSocketAddress> clientAddresses() {
        return running.clientPorts().clientAddresses();
    }

    /**
     * The addresses of the ports that serve only HTTP, with the port numbers that were bound: first those for clients, then those for
     * metrics.
     */
    public List<InetSocketAddress> httpAddresses() {
        return running.clientPorts().httpAddresses();
    }

    /**
     * Stops the member. It first waits up to 5 s for open requests, but not for watches and other streams that may last for ever. It
     * then transfers any leadership, and closes its files. It waits only briefly for peers, but a slow disk can delay it without limit
     * (docs/server/running.md, "Stopping a member"). Idempotent.
     */
    @Override
    public void close() {
        running.stop().join();
    }

    /** Like {@link #close}, but open requests fail at once. Their clients cannot tell whether a write has taken effect. */
    public void closeNow() {
        running.stopNow().join();
    }
}
