// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.restore;

import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.ReadView;
import io.jangada.mvcc.rocksdb.RocksBackend;
import io.jangada.mvcc.rocksdb.RoomListener;
import io.jangada.raftnode.internal.StoppedHost;
import io.jangada.server.StartException;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.internal.apply.Applier;
import io.jangada.server.internal.apply.ApplyObserver;
import io.jangada.server.internal.datadir.DataDirectory;
import io.jangada.server.internal.datadir.EmptyState;
import io.jangada.server.internal.datadir.Quarantine;
import io.jangada.server.internal.datadir.StoredMember;
import io.jangada.server.internal.sizes.Sizes;
import io.jangada.server.internal.text.StartErrors;
import io.jangada.wal.WalConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns a stopped member into the only member of a new cluster: {@code --force-new-cluster}. The member keeps its ID, the cluster's ID, its
 * state and its whole log. The new cluster has a new origin, so the other members can never return with their data (ADR 14).
 *
 * <p>One write of the identity decides. Before it, the directory holds the old member. After it, any start finishes the work, with or without
 * the flag. That work also clears any record that the member had lost data. For the starting thread, which it blocks.
 */
public final class ForcedCluster {
    private static final Logger LOGGER = LoggerFactory.getLogger(ForcedCluster.class);

    private ForcedCluster() {}

    /**
     * Removes all other members. Call it before the member starts. It first imports the data of etcd, if there is any. As in etcd, it
     * does nothing to a directory without a member.
     *
     * @param config of the member; only its directories are used
     * @throws StartException if the member runs, was removed, or has damaged or unreliable data; or if the disk fails
     */
    public static void begin(ServerConfig config) throws StartException {
        try {
            EtcdImport.run(config);
            if (!DataDirectory.hasMember(config.dataDir())) {
                LOGGER.info(
                        "--force-new-cluster has no effect: the data directory has no member data yet");
                return;
            }
            try (DataDirectory data = DataDirectory.open(config.dataDir(),
                    () -> DataDirectory.Identity.of(config))) {
                force(config, data);
            }
        } catch (IOException | RuntimeException | LinkageError failed) {
            throw refusal(failed, config);
        }
    }

    /** Throws if the member's state is unreliable, or it has no intact log. Changes nothing. */
    public static void check(ServerConfig config, DataDirectory.Identity identity)
            throws StartException {
        try {
            Quarantine.recorded(config.dataDir().resolve("member")).requireReliableState();
            try (MvccStore state = StoredMember.state(config); ReadView view = state.view()) {
                StoredMember.host(config, identity).requireLog(DataDirectory.GROUP,
                        Applier.applied(view).index());
            }
        } catch (IOException | RuntimeException | LinkageError failed) {
            throw refusal(failed, config);
        }
    }

    private static StartException refusal(Throwable failed, ServerConfig config) {
        return new StartException("cannot force a new cluster: "
                + StartErrors.because(failed, config).getMessage(), failed);
    }

    /** Finishes an interrupted {@link #begin}, if there is one. The caller has not opened the state or the log yet. */
    public static void resume(ServerConfig config, DataDirectory data) throws IOException {
        if (data.identity().isForcing()) {
            force(config, data);
        }
    }

    private static void force(ServerConfig config, DataDirectory data) throws IOException {
        Path directory = config.dataDir().resolve("member");
        Quarantine quarantine = Quarantine.recorded(directory);
        quarantine.requireReliableState();
        DataDirectory.Identity identity = data.identity();
        StoppedHost host = StoredMember.host(config, identity);
        long uncommittedCount;
        try (MvccStore store = open(directory.resolve("db"))) {
            EmptyState.begin(store, host.disk(), config.walDir(), host.identity(),
                    quarantine.isStateReplaced());
            uncommittedCount = host.makeSoleVoter(WalConfig.DEFAULT, DataDirectory.GROUP,
                    new Applier(store, identity.members(), new ApplyObserver() {}),
                    () -> decide(data, host));
        }
        data.replace(data.identity().forcing(false));
        LOGGER.warn("forced a new cluster with this member alone: remove --force-new-cluster before"
                + " you add members, or the next start removes them again member={} cluster={}"
                + " kept-uncommitted-entries={}", Long.toHexString(identity.memberId()),
                Long.toHexString(identity.clusterId()), uncommittedCount);
    }

    private static MvccStore open(Path database) {
        RoomListener noWaiting = full -> {
            if (full) {
                throw new IllegalStateException(
                        "the disk that holds " + database + " is full: free some space,"
                                + " and run the same command again");
            }
        };
        RocksBackend rows = RocksBackend.open(database, Sizes.ofProcess().database(), _ -> {},
                noWaiting, Applier::check);
        try {
            return MvccStore.open(rows);
        } catch (RuntimeException failed) {
            rows.close();
            throw failed;
        }
    }

    private static void decide(DataDirectory data, StoppedHost host) throws IOException {
        DataDirectory.Identity identity = data.identity();
        if (!identity.isForcing()) {
            data.replace(identity.with(identity.origin().forced(new SecureRandom().nextLong()))
                    .forcing(true));
        }
        if (host.foreignVolume().isPresent()) { // The log has no entries, and the operator gives up the missing one.
            host.mark(new SecureRandom().nextLong());
        }
    }
}
