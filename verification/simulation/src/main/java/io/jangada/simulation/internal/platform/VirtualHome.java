// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.platform;

import io.jangada.mvcc.backend.Backend;
import io.jangada.mvcc.backend.CorruptBackendException;
import io.jangada.mvcc.rocksdb.RoomListener;
import io.jangada.network.HostPort;
import io.jangada.network.Network;
import io.jangada.network.tcp.TcpInquiry.Reply;
import io.jangada.raftnode.RaftHostBuilder;
import io.jangada.server.internal.datadir.DataDirectory;
import io.jangada.server.internal.datadir.Quarantine;
import io.jangada.server.internal.datadir.RebuildSteps;
import io.jangada.server.internal.lifecycle.MemberHome;
import io.jangada.server.internal.member.LocalMember;
import io.jangada.wal.WalConfig;
import io.jangada.wal.disk.Disk;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** What a simulated machine gives its member. The member closes {@code state} and {@code network} when it stops. */
public record VirtualHome(DataDirectory.Identity identity, Disk disk, Backend state,
        Network network,
        SplittableRandom random) implements MemberHome {

    /** Small segments, since the disk is in memory. */
    private static final int SEGMENT_BYTES = 256 << 10;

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
