// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.platform;

import io.jangada.raftnode.EventLoops;
import io.jangada.server.config.AuditConfig;
import io.jangada.server.config.ConfigException;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.internal.lifecycle.MemberHome;
import io.jangada.server.internal.lifecycle.Platform;
import io.jangada.server.internal.lifecycle.StopExceptions;
import io.jangada.server.internal.lifecycle.Tuning;
import io.jangada.server.internal.lifecycle.Workers;
import io.jangada.server.internal.logfiles.LineOutput;
import io.jangada.server.internal.ports.ClientPorts;
import io.jangada.server.internal.ports.PeerKeys;
import io.jangada.server.internal.sizes.Sizes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * The simulated machine for one run of a whole member. It has no sockets: clients pass their channels to {@link ClientPorts#accept}. For
 * one thread.
 */
public final class VirtualPlatform implements Platform {
    /** Reports each failure of a member as it is. */
    public static final StopExceptions STOPS = new StopExceptions(
            reason -> new IOException(reason.message()), _ -> Optional.empty());
    private static final Instant BEGINNING = Instant.parse("2030-01-01T00:00:00Z");

    private final ServerConfig config;
    private final VirtualWorkers workers;
    private final Sizes sizes;
    private final SplittableRandom random;
    private final VirtualHome home;
    private final Tuning tuning;
    private final ByteArrayOutputStream auditLog = new ByteArrayOutputStream();

    /** A machine with these parts. */
    public VirtualPlatform(ServerConfig config, EventLoops loops, VirtualHome home, Sizes sizes,
            Tuning tuning) {
        this.config = config;
        this.home = home;
        this.sizes = sizes;
        this.tuning = tuning;
        random = home.random().split();
        workers = new VirtualWorkers(config.name(), loops, random.split());
    }

    @Override
    public Workers workers() {
        return workers;
    }

    @Override
    public InstantSource wallClock() {
        return () -> BEGINNING.plusNanos(workers.clock().wallNanos());
    }

    @Override
    public RandomGenerator newRandom() {
        return random.split();
    }

    @Override
    public Sizes sizes() {
        return sizes;
    }

    @Override
    public Tuning tuning() {
        return tuning;
    }

    @Override
    public void check() throws ConfigException {
        config.checkFirstStart();
    }

    @Override
    public void listen(ClientPorts clients) {}

    @Override
    public MemberHome openHome(PeerKeys peerKeys) {
        return home;
    }

    @Override
    public LineOutput openAuditLog(AuditConfig audit) {
        return Channels.newChannel(auditLog)::write;
    }

    /** The text that the member has written to its audit log. */
    public String auditLog() {
        return auditLog.toString(StandardCharsets.UTF_8);
    }

    @Override
    public void warmUp() {}
}
