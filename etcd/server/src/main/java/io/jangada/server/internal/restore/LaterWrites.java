// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.restore;

import com.google.protobuf.InvalidProtocolBufferException;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.internal.StoredCommands;
import io.jangada.server.internal.apply.StandbyApplier;
import io.jangada.server.internal.datadir.DataDirectory;
import io.jangada.wal.StoredGroup;
import io.jangada.wal.Wal;
import io.jangada.wal.WalConfig;
import io.jangada.wal.WalIdentity;
import io.jangada.wal.disk.FileDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Searches the log of an imported member for writes that etcd's data lacks. The import keeps etcd's terms, and each leader after it has a
 * higher term than all of etcd's entries. Uncommitted entries count, because the leader may have acknowledged them. Stateless; blocks.
 */
final class LaterWrites {
    private LaterWrites() {}

    /**
     * What shows that the member may have such writes, in words. Empty if its log proves that it has none. Changes nothing.
     *
     * @param etcdTerm the term of the last entry in etcd's data
     */
    static Optional<String> find(Path walDir, DataDirectory.Identity identity, long etcdTerm) {
        if (!identity.origin().isImported()) { // A restored or new cluster counts its terms from 1.
            return Optional.of("the member may have accepted writes since the import: its"
                    + " cluster's origin is not that import, as after a restore");
        }
        try {
            return find(Wal.readLazily(new FileDisk(), walDir, WalConfig.DEFAULT,
                    new WalIdentity(identity.clusterId(), identity.memberId()),
                    DataDirectory.GROUP), etcdTerm);
        } catch (IOException unreadable) {
            return Optional.of("the member may have accepted writes since the import, but its log"
                    + " cannot be read (" + unreadable.getMessage() + ")");
        }
    }

    private static Optional<String> find(StoredGroup log, long etcdTerm) throws IOException {
        if (StoredCommands.anyAfterTerm(log, etcdTerm, LaterWrites::isWrite)) {
            return Optional
                    .of("the member has accepted writes to keys, leases or users since the import");
        }
        EntryId mark = log.mark().id();
        boolean reachesImport = mark.index() >= RestoredMember.BEGINNING.index()
                && mark.term() <= etcdTerm;
        return Optional.of("the member may have accepted writes since the import: its log no longer"
                + " reaches back that far").filter(_ -> !reachesImport);
    }

    private static boolean isWrite(Bytes command) {
        try {
            InternalRaftRequest request = InternalRaftRequest.parseFrom(command.asByteBuffer());
            return StandbyApplier.isWrite(request) && !request.hasCompaction();
        } catch (InvalidProtocolBufferException _) {
            return true; // A transaction may be nested more deeply than this parser allows.
        }
    }
}
