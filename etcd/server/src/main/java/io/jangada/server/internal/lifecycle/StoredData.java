// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.lifecycle;

import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.backend.CorruptBackendException;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.internal.StoppedHost;
import io.jangada.server.StartException;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.internal.apply.AppliedRecord;
import io.jangada.server.internal.datadir.DataDirectory;
import io.jangada.server.internal.datadir.Quarantine;
import io.jangada.server.internal.datadir.Quarantine.Step;
import io.jangada.server.internal.datadir.StoredMember;
import io.jangada.server.internal.restore.ForcedCluster;
import io.jangada.wal.WalCorruptException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads a stopped member in the order of a start, and lets {@link StateRepair} judge what it finds. It changes no file. For one thread,
 * which has locked the directory; blocks.
 */
final class StoredData {
    private final ServerConfig config;
    private final DataDirectory.Identity identity;
    private final Quarantine quarantine;
    private final List<String> losses = new ArrayList<>();
    /** Empty if the state cannot be read. */
    private Optional<EntryId> lastApplied = Optional.empty();

    private StoredData(ServerConfig config) throws StartException, IOException {
        this.config = config;
        identity = DataDirectory.read(config.dataDir());
        quarantine = Quarantine.recorded(config.dataDir().resolve("member"));
    }

    /**
     * Returns a line for each part of the data that only the other members can replace.
     *
     * @throws StartException if a start would be refused; also an {@link IOException} or a {@link RuntimeException}, as at a start
     */
    static List<String> check(ServerConfig config) throws StartException, IOException {
        StoredData data = new StoredData(config);
        if (data.identity.isForcing()) {
            ForcedCluster.check(config, data.identity);
        }
        Step step = data.quarantine.step();
        if (step == Step.LEFT || step == Step.DIFFERS) {
            return List.of(
                    "the member's database and log will be rebuilt from the other members at its next start");
        }
        data.checkLog(data.checkState());
        return List.copyOf(data.losses);
    }

    /** Returns the members that the state lists. */
    private Map<Long, List<String>> checkState() throws StartException {
        if (quarantine.step() == Step.DAMAGED) {
            losses.add("the state cannot be read: the member's database is corrupt");
            return Map.of();
        }
        try (MvccStore store = StoredMember.state(config)) {
            StoredMember.refuseIfRemoved(store, identity.memberId());
            lastApplied = Optional.of(store.meta(AppliedRecord.NAME).map(AppliedRecord::decode)
                    .orElse(AppliedState.NONE).last());
            return StateRepair.storedPeerUrls(store);
        } catch (CorruptBackendException damaged) {
            StateRepair.requireOthers(StateRepair.peerUrls(identity, quarantine, Map.of()),
                    damaged);
            losses.add("the state cannot be read: the member's database is corrupt ("
                    + damaged.getMessage() + ")");
            return Map.of();
        }
    }

    private void checkLog(Map<Long, List<String>> stored) throws StartException, IOException {
        StoppedHost host = StoredMember.host(config, identity);
        try {
            Optional<String> lostVolume = StateRepair.lostVolume(host);
            if (lostVolume.isPresent()) {
                if (quarantine.step() == Step.NONE) {
                    StateRepair.requireVolumes(host, identity);
                }
                boolean _ = host.hasLog(DataDirectory.GROUP);
                losses.add(StateRepair.MISMATCH + lostVolume.get());
            } else if (lastApplied.isPresent()) {
                checkFit(host, stored);
            } else {
                boolean _ = host.hasLog(DataDirectory.GROUP);
            }
            if (host.awaitsRepair(DataDirectory.GROUP)) {
                losses.add("this member has lost data and does not vote until a leader repairs it");
            }
        } catch (WalCorruptException damaged) {
            if (StateRepair.isAlone(StateRepair.peerUrls(identity, quarantine, stored))
                    || host.isOnlyVoter()) {
                throw StateRepair.irreparable(damaged);
            }
            losses.add("the log is corrupt: " + damaged.getMessage());
        }
    }

    private void checkFit(StoppedHost host, Map<Long, List<String>> stored)
            throws StartException, IOException {
        EntryId applied = lastApplied.orElseThrow();
        Optional<String> mismatch = host.mismatch(DataDirectory.GROUP, applied);
        if (mismatch.isEmpty()) {
            return;
        }
        boolean listsOnlyItself = StateRepair
                .isAlone(StateRepair.peerUrls(identity, quarantine, stored));
        if (host.isAloneByLog(DataDirectory.GROUP, applied.index(), listsOnlyItself)
                .orElse(stored.size() == 1)) {
            throw StateRepair.irreparableMismatch(mismatch.get());
        }
        losses.add(StateRepair.MISMATCH + mismatch.get());
    }
}
