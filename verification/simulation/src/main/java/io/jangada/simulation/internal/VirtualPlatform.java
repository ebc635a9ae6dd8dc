// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal;

import io.jangada.mvcc.backend.Backend;
import io.jangada.mvcc.backend.CorruptBackendException;
import io.jangada.mvcc.rocksdb.RoomListener;
import io.jangada.network.HostPort;
import io.jangada.network.Network;
import io.jangada.network.tcp.TcpInquiry.Reply;
import io.jangada.network.tcp.TcpOptions;
import io.jangada.raftnode.EventLoops;
import io.jangada.raftnode.RaftHostBuilder;
import io.jangada.server.config.ConfigException;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.internal.Sizes;
import io.jangada.server.internal.directory.DataDirectory;
import io.jangada.server.internal.directory.Quarantine;
import io.jangada.server.internal.directory.RebuildSteps;
import io.jangada.server.internal.lifecycle.MemberHome;
import io.jangada.server.internal.lifecycle.Platform;
import io.jangada.server.internal.lifecycle.StopExceptions;
import io.jangada.server.internal.lifecycle.Workers;
import io.jangada.server.internal.ports.ClientPorts;
import io.jangada.server.member.LocalMember;
import io.jangada.wal.WalConfig;
import io.jangada.wal.disk.Disk;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * The simulated machine for one run of a whole member. It has no sockets: clients pass their channels to {@link ClientPorts#accept}. The
 * member is a founder, with the identity that its flags give it. For one thread.
 */
public final class VirtualPlatform implements Platform {
    /** Reports each failure of a member as it is. */
    public static final StopExceptions STOPS = new StopExceptions(
            reason -> new IOException(reason.message()), failure -> Optional.empty());
    private static final Instant BEGINNING = Instant.parse("2030-01-01T00:00:00Z");
    /** Small segments, since the disk is in memory. */
    private static final int SEGMENT_BYTES = 256 << 10;

    private final ServerConfig config;
    private final VirtualWorkers workers;
    private final Sizes sizes;
    private final SplittableRandom random;
    private final Home home;

    /** A machine with these parts. The member closes {@code state} and {@code network} when it stops. */
    public VirtualPlatform(ServerConfig config, EventLoops loops, Disk disk, Backend state,
            Network network, Sizes sizes, SplittableRandom random) {
        this.config = config;
        this.sizes = sizes;
        this.random = random;
        workers = new VirtualWorkers(config.name(), loops, random.split());
        home = new Home(DataDirectory.Identity.of(config), disk, state, network, random.split());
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
    public void check() throws ConfigException {
        config.checkFirstStart();
    }

    @Override
    public void listen(ClientPorts clients) {}

    @Override
    public MemberHome openHome(TcpOptions peerOptions) {
        return home;
    }

    @Override
    public void warmUp() {}

    private record Home(DataDirectory.Identity identity, Disk disk, Backend state, Network network,
            SplittableRandom random) implements MemberHome {
        @Override
        public RebuildSteps resume() {
            return new NoRebuild();
        }

        @Override
        public Backend openState(Consumer<CorruptBackendException> corrupt, RoomListener room) {
            return state;
        }

        @Override
        public RaftHostBuilder equip(RaftHostBuilder host, Supplier<Optional<LocalMember>> member) {
            return host.disk(disk).wal(WalConfig.DEFAULT.withSegmentBytes(SEGMENT_BYTES))
                    .network(network).random(random);
        }

        @Override
        public CompletableFuture<Reply> ask(HostPort address) {
            return CompletableFuture.failedFuture(new IOException("no peer port at " + address));
        }

        @Override
        public void close() {}

        @Override
        public void awaitReleased(Duration max) {}
    }

    /** A rebuild moves real directories, so a simulated member that needs one fails. */
    private static final class NoRebuild implements RebuildSteps {
        @Override
        public Quarantine.Step step() {
            return Quarantine.Step.NONE;
        }

        @Override
        public Map<Long, List<String>> peerUrls() {
            return Map.of();
        }

        @Override
        public void record(Quarantine.Step next, Map<Long, List<String>> urls) throws IOException {
            throw new IOException("a simulated member cannot be rebuilt: " + next);
        }

        @Override
        public void setStateAside(Map<Long, List<String>> urls) throws IOException {
            record(Quarantine.Step.DAMAGED, urls);
        }

        @Override
        public void end() {}
    }
}
