// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.lifecycle;

import io.jangada.raftnode.RaftHost;
import io.jangada.server.StartException;
import io.jangada.server.config.AuditConfig;
import io.jangada.server.config.AuthConfig;
import io.jangada.server.config.ConfigException;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.ServerOptions;
import io.jangada.server.internal.audit.AuditLog;
import io.jangada.server.internal.audit.LineWriter;
import io.jangada.server.internal.auth.JwtTokens;
import io.jangada.server.internal.auth.SimpleTokens;
import io.jangada.server.internal.auth.Tokens;
import io.jangada.server.internal.lease.LeaseKeeper;
import io.jangada.server.internal.logfiles.LineOutput;
import io.jangada.server.internal.member.LocalMember;
import io.jangada.server.internal.ports.ClientPorts;
import io.jangada.server.internal.ports.PeerKeys;
import io.jangada.server.internal.scheduler.Scheduler;
import io.jangada.server.internal.text.FileErrors;
import io.jangada.server.internal.text.StartErrors;
import io.jangada.server.internal.trace.Sampler;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One run of a member, from its start to its stop. The real server and the simulator both start here, each on its own
 * {@link Platform}.
 *
 * <p>Each step of the start gives what it opens to the {@link Teardown}. So a stop, a failure and a start that fails halfway all close it in
 * the same order. {@code EtcdServer} describes what callers may expect. Thread-safe.
 */
public final class AssembledMember {
    /** How long a member that was asked to stop waits for open requests. Docker kills a process 10 s after SIGTERM. */
    private static final Duration DRAIN_MAX = Duration.ofSeconds(5);
    /** How long a member that was asked to stop waits for its files. */
    private static final Duration CLOSE_MAX = Duration.ofSeconds(5);
    /** The same for a member that stops by itself: nobody waits for it, but its owner will start it again. */
    private static final Duration END_MAX = Duration.ofMinutes(1);

    private final ServerConfig config;
    private final Ending ending;
    private final SharedParts shared;
    private final LeaseKeeper leases;
    /* The starting thread writes these two once; any thread reads them. */
    private volatile @Nullable ClientPorts clientPorts;
    private volatile @Nullable RaftHost host;

    /** Makes the member's threads. Call {@link #start} next, once. */
    public AssembledMember(ServerConfig config, ServerOptions options, Platform platform,
            StopExceptions exceptions) {
        this.config = config;
        ending = new Ending(platform.workers().stopper(), exceptions, () -> release(END_MAX));
        shared = SharedParts.of(config, options, platform, ending);
        leases = new LeaseKeeper(shared.threads().serverLoop(), shared.threads().clock(),
                options.leaseCheckpointInterval());
    }

    /**
     * Starts the member. Blocks while it reads the disk, but does not wait for a leader.
     *
     * @param sampler chooses calls for distributed tracing
     * @throws StartException if the member cannot start; everything is released then
     */
    public void start(Sampler sampler) throws StartException {
        try {
            shared.platform().check();
            takeSteps(sampler);
        } catch (StartException refused) {
            giveUp(refused);
        } catch (ConfigException | IOException | RuntimeException | LinkageError failed) {
            giveUp(StartErrors.because(failed, config));
        }
    }

    private void takeSteps(Sampler sampler) throws StartException, IOException {
        OpenPorts ports = OpenPorts.open(shared);
        clientPorts = ports.clients();
        PeerKeys peerKeys = shared.tls().peers();
        Tokens tokens = tokens(); // Before entries are applied, since some of them store tokens.
        Optional<AuditLog> audit = openAuditLog(); // Before the data, so that it closes last.
        OpenData data = new OpenData(shared, peerKeys);
        host = data.host();
        StartedGroup group = StartedGroup.start(shared, data, leases, audit.orElse(null));
        ClientServices.Parts parts = new ServiceWiring(shared, ports, group).wire(tokens, sampler);
        new Serving(shared, ports, group, parts).start();
    }

    private Optional<AuditLog> openAuditLog() throws StartException {
        AuditConfig audit = shared.options().auditLog().orElse(null);
        if (audit == null) {
            return Optional.empty();
        }
        Platform platform = shared.platform();
        LineOutput output;
        try {
            output = platform.openAuditLog(audit);
        } catch (IOException failed) {
            throw new StartException("--audit-log: " + audit.output() + " cannot be written: "
                    + FileErrors.message(failed), failed);
        }
        var writer = new LineWriter(config.name(), output,
                platform.workers().lastingLoop("audit-" + config.name(), ending::failed),
                platform.workers().background(), platform.wallClock());
        return Optional.of(shared.teardown().ownAuditLog(new AuditLog(writer,
                audit.includesReads(), name -> shared.auth().state().user(name).isPresent())));
    }

    private Tokens tokens() throws StartException {
        return switch (config.auth().token()) {
            case AuthConfig.Jwt jwt -> {
                try {
                    yield JwtTokens.open(jwt, shared.platform().wallClock());
                } catch (ConfigException unusable) {
                    throw new StartException(String.valueOf(unusable.getMessage()), unusable);
                }
            }
            case AuthConfig.Simple _ -> {
                SimpleTokens simple = new SimpleTokens(config.auth().simpleTtl(),
                        shared.threads().clock()::nanos, shared.member()::applied,
                        shared.platform().newRandom());
                shared.auth().observe(simple);
                yield simple;
            }
        };
    }

    /* The group runs before the start ends, and may find that the member was removed, must be rebuilt, or must not serve. The caller
     * learns that from stopped(), as if it were found a moment later. */
    private void giveUp(StartException why) throws StartException {
        release(CLOSE_MAX).getNow(null); // Rethrows a failure of the release.
        if (ending.isClean()) {
            ending.closed();
        } else if (!ending.isForARebuild() && !ending.isARefusal()) {
            throw why;
        }
    }

    /** Completes when the member is ready; exceptionally if it stops before. */
    public CompletableFuture<Void> ready() {
        return ending.ready();
    }

    /** Completes when everything is released; exceptionally if the member has failed. */
    public CompletableFuture<Void> stopped() {
        return ending.stopped();
    }

    /** The client ports, once {@link #start} has returned. */
    public ClientPorts clientPorts() {
        return Objects.requireNonNull(clientPorts);
    }

    /** The host of the member's group, once {@link #start} has returned. */
    public RaftHost host() {
        return Objects.requireNonNull(host);
    }

    /** The member that is served; empty before its group has started. */
    public Optional<LocalMember> member() {
        return shared.member().get();
    }

    /** Gives the clients' calls their turns. */
    public Scheduler scheduler() {
        return shared.scheduler();
    }

    /** The number of open streams, and of calls that wait in a queue. */
    public int openStreamCount() {
        return shared.restrictions().streams().size();
    }

    /** Lets the leases expire earlier by {@code span}, if this member leads. */
    public void advanceLeases(Duration span) {
        leases.advance(span);
    }

    /** Stops the member after {@code failure}. Does not wait. */
    public void failed(Throwable failure) {
        ending.failed(failure);
    }

    /** Lets the open requests finish, and stops the member. With real threads this blocks, and the result is complete. */
    public CompletableFuture<Void> stop() {
        ClientPorts ports = clientPorts;
        if (!ending.closing() || ports == null) {
            return stopNow();
        }
        shared.restrictions().streams().drain();
        return ports.drain(DRAIN_MAX, shared.platform().workers()::await)
                .thenCompose(_ -> stopNow());
    }

    /** Like {@link #stop}, without waiting for open requests. */
    public CompletableFuture<Void> stopNow() {
        ending.closing();
        return release(CLOSE_MAX).thenRun(ending::closed);
    }

    private CompletableFuture<Void> release(Duration max) {
        return shared.teardown().run(max);
    }
}
