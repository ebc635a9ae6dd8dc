// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.etcdfiles;

import com.google.protobuf.ByteString;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.EntryType;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The members as etcd 3.5 and 3.6 rebuild them at each start: from the newest Raft snapshot, and the log after it. The replay stops at the
 * database's index; {@link EtcdEntries} converts the later entries. Immutable.
 *
 * @param known the members and the removed IDs after the replay
 * @param isComplete whether the log reaches the database's index; a killed etcd may have applied entries that it had not yet logged
 * @param isSnapshotCurrent whether the log is complete, names the snapshot as its latest, and changes no member after it
 */
record MemberReplay(KnownMembers known, boolean isComplete, boolean isSnapshotCurrent) {

    /**
     * Replays the log in {@code walDir} from {@code snapshot} up to the index of {@code recorded}, the database's records.
     *
     * @throws SnapshotRefusedException if the log does not continue the snapshot, or is damaged
     */
    static MemberReplay run(KnownMembers snapshot, Path walDir, StoredCluster recorded,
            EtcdMeta meta)
            throws IOException, UnknownMembersException {
        long from = snapshot.cluster().applied().index();
        EntryId to = recorded.applied();
        EtcdLog log = EtcdLog.read(walDir, from,
                entry -> entry.index() == to.index()
                        || (entry.index() < to.index() && concernsMembers(entry)));
        Optional<Roles> copy = meta.confState();
        // etcd rejected a new learner that has no record. It rejected a promotion if the copy of the ConfState still has the learner.
        EtcdMembership membership = new EtcdMembership(snapshot, id -> learnersMax(recorded, id),
                result -> result.getRaftAttributes().getIsLearner()
                        ? Optional.of(false)
                        : copy.map(roles -> !roles.learners().contains(result.getID())));
        boolean isChanged = false;
        for (Entry entry : log.entries()) {
            isChanged |= apply(entry, membership);
        }
        boolean isComplete = Math.max(from, log.commit()) >= to.index()
                || (!log.entries().isEmpty() && log.entries().getLast().id().equals(to));
        return new MemberReplay(membership.known(to),
                isComplete, isComplete && !isChanged && log.snapshotIndex() == from);
    }

    private static boolean concernsMembers(Entry entry) {
        try {
            return entry.type() != EntryType.NORMAL
                    || EtcdRequests.publication(EtcdEntries.data(entry)).isPresent();
        } catch (EntryRefusedException _) {
            return true; // The replay reports it, unless a later entry replaces it.
        }
    }

    /* etcd 3.5 allows one learner. In 3.6 the limit is a flag, which may have changed since. A record proves that etcd added the learner. */
    private static int learnersMax(StoredCluster recorded, long id) {
        return recorded.removed().contains(id) || Roles.of(recorded.members()).contains(id)
                ? Integer.MAX_VALUE
                : 1;
    }

    /** Returns whether etcd has passed the entry to Raft as a change of the members. */
    private static boolean apply(Entry entry, EtcdMembership membership)
            throws UnknownMembersException {
        ByteString data = EtcdEntries.data(entry);
        try {
            return switch (entry.type()) {
                case NORMAL -> {
                    EtcdRequests.publication(data).ifPresent(membership::publish);
                    yield false;
                }
                case CONF_CHANGE -> membership.apply(data).isPresent();
                case CONF_CHANGE_V2 ->
                    throw new EntryRefusedException(
                            "a joint membership change (ConfChangeV2), which the import"
                                    + " does not support");
            };
        } catch (EntryRefusedException refusal) {
            throw new UnknownMembersException(
                    "entry " + entry.index() + " of etcd's log contains " + refusal.getMessage(),
                    refusal);
        }
    }
}
