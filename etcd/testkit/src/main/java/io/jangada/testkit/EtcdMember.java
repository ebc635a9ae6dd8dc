// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.testkit;

import io.jangada.raftnode.RaftStatus;
import io.jangada.server.EtcdServer;
import io.jangada.server.StartException;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.internal.cluster.ClusterIds;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A member of an {@link EtcdCluster}. It can be stopped and started again with its data.
 * Thread-safe: only one call runs at a time.
 */
public final class EtcdMember {
    private final Links links;
    private final long id;
    private final URI endpoint;
    private final ServerConfig config;
    private @Nullable EtcdServer server;
    private boolean closed;

    EtcdMember(Links links, ServerConfig config) {
        this.links = links;
        id = ClusterIds.memberId(List.of(config.initialAdvertisePeerUrls().getFirst().text()),
                config.initialClusterToken());
        endpoint = URI.create(config.advertiseClientUrls().getFirst().text());
        this.config = config;
    }

    /** The member's name in the cluster; {@code m1} for the first. */
    public String name() {
        return config.name();
    }

    /** The member's ID in etcd's API. */
    public long id() {
        return id;
    }

    /** The client URL, which stays the same over restarts. */
    public URI endpoint() {
        return endpoint;
    }

    /** The member's data directory, which exists until the cluster is closed. */
    public Path dataDirectory() {
        return config.dataDir();
    }

    /** Whether the member was started and not stopped since. */
    public synchronized boolean isRunning() {
        return server != null;
    }

    /**
     * Starts the member with its existing data, unless it runs. Returns when it listens. It serves
     * requests once there is a leader: see {@link EtcdCluster#awaitReady}.
     *
     * @throws StartException if it cannot start, because its data is damaged or another process
     *     uses its port
     * @throws IllegalStateException if its cluster is closed
     */
    public synchronized void start() throws StartException {
        if (closed) {
            throw new IllegalStateException("the cluster of " + this + " is closed");
        }
        if (server == null) {
            server = EtcdServer.start(config, network -> new CuttableNetwork(network, id, links));
        }
    }

    /**
     * Stops the member properly: it transfers its leadership and answers open requests. Does
     * nothing if it does not run.
     */
    public synchronized void stop() {
        stop(EtcdServer::close);
    }

    private synchronized void stop(Consumer<EtcdServer> closing) {
        EtcdServer running = server;
        server = null;
        if (running != null) {
            closing.accept(running);
        }
    }

    /**
     * Stops the member like a failing machine: it does not transfer its leadership, and the other
     * members notice the failure by their timeouts. All acknowledged data is on its disk.
     */
    public void kill() {
        links.silence(id, () -> stop(EtcdServer::closeNow));
    }

    /** If this member leads, lets the leases expire earlier by {@code span}. */
    synchronized void advanceLeases(Duration span) {
        if (server != null) {
            server.advanceLeases(span);
        }
    }

    /**
     * Completes once the member serves requests, or fails if it stops before. Null if it does not
     * run.
     */
    synchronized @Nullable CompletableFuture<Void> ready() {
        return server == null ? null : server.ready();
    }

    /** Empty if the member does not run, or has failed. */
    synchronized Optional<RaftStatus> status() {
        return Optional.ofNullable(server).flatMap(EtcdServer::raftStatus)
                .filter(status -> !status.stopped());
    }

    synchronized void close() {
        closed = true;
        stop(EtcdServer::closeNow);
    }

    @Override
    public String toString() {
        return name() + " at " + endpoint;
    }
}
