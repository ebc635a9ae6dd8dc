// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.host;

import io.jangada.network.HostPort;
import io.jangada.network.Network;
import io.jangada.network.tcp.Compression;
import io.jangada.network.tcp.TcpLimits;
import io.jangada.network.tls.TlsContexts;
import io.jangada.raftnode.DamagedLog;
import io.jangada.raftnode.EventLoops;
import io.jangada.raftnode.RaftMetrics;
import io.jangada.raftnode.repair.Volumes;
import io.jangada.raftnode.sessions.SessionUse;
import io.jangada.wal.WalConfig;
import io.jangada.wal.WalIdentity;
import io.jangada.wal.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The options of {@code RaftHostBuilder}, which describes them. Immutable. */
public record HostSettings(WalIdentity identity, Disk disk, Path walDirectory,
        Path snapshotDirectory, Path peersDirectory, List<Path> stateDirectories, WalConfig wal,
        long logDiskBytesMax,
        DamagedLog damagedLog, Transport transport, int version, int applyThreads,
        boolean balancesLeaders, boolean tracing, RaftMetrics metrics, EventLoops loops,
        RandomGenerator random) {
    /** The application's own network if it is {@code plugged} in, and otherwise the options for TCP. */
    public record Transport(@Nullable Network plugged, List<HostPort> listen,
            @Nullable Tls tls,
            Compression compression, TcpLimits limits) {}

    /** Creates the TLS contexts, from files or from managers. Blocks. */
    public interface Tls {
        TlsContexts open(Executor blocking) throws IOException;
    }

    long clusterId() {
        return identity.clusterId();
    }

    long memberId() {
        return identity.memberId();
    }

    Volumes volumes() {
        return new Volumes(disk, identity, walDirectory, snapshotDirectory, stateDirectories);
    }

    SessionUse sessionUse(long group) {
        return new SessionUse(disk, peersDirectory, group);
    }

    /** Whether a marker ties the state machine's storage to the log. */
    boolean marksState() {
        return !stateDirectories.isEmpty();
    }
}
