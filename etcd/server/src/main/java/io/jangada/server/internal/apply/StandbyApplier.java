// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.apply;

import com.google.protobuf.ByteString;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.api.etcd.LeaseGrantRequest;
import io.jangada.api.etcd.RequestOp;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.api.internal.Fill;
import io.jangada.api.internal.HistoryRow;
import io.jangada.api.internal.LeaseChanges;
import io.jangada.api.internal.Replay;
import io.jangada.api.internal.StandbyChange;
import io.jangada.api.internal.StandbyRecord;
import io.jangada.api.internal.StandbyState;
import io.jangada.api.internal.Writes;
import io.jangada.mvcc.ApplyBatch;
import io.jangada.mvcc.Lease;
import io.jangada.mvcc.MalformedHistoryException;
import io.jangada.mvcc.MvccException;
import io.jangada.mvcc.WriteTxn;
import io.jangada.server.internal.error.EtcdError;
import java.util.function.Consumer;

/**
 * Applies one {@link StandbyChange} (ADR 27). A step that does not fit the state is refused, so a late or repeated request does no harm.
 * The answer has the state after the step. Apply loop.
 */
public final class StandbyApplier {
    /** A replay ends after the revision with which its events reach this size. They include the values that were overwritten. */
    static final long EVENT_BYTES_MAX = 4 << 20;

    private static final int PUT_POSITION_BYTES = 17;

    private final ApplyBatch batch;
    private final StandbyRecord.Builder record;
    private final ApplyRules rules;
    private final Allowance allowance;
    /** Takes the calls for the observer, which must wait until the batch is visible. */
    private final Consumer<Consumer<ApplyObserver>> later;

    /** Ends a step. Revisions and rows that the step has applied stay. */
    private static final class Refusal extends Exception {
        private static final long serialVersionUID = 1L;

        Refusal(String reason) {
            super(reason, null, false, false);
        }
    }

    StandbyApplier(ApplyBatch batch, StandbyRecord record, ApplyRules rules, Allowance allowance,
            Consumer<Consumer<ApplyObserver>> later) {
        this.batch = batch;
        this.record = record.toBuilder();
        this.rules = rules;
        this.allowance = allowance;
        this.later = later;
    }

    /** Whether a standby refuses {@code request}, because it would change data that must stay equal to the source's. */
    public static boolean isWrite(InternalRaftRequest request) {
        return !(request.hasAuthenticate() || request.hasAlarm() || request.hasLeaseCheckpoint()
                || request.hasCorruptCheck()
                || request.hasCorruptReport() || request.hasClusterMemberAttrSet()
                || request.hasVersionRaise()
                || request.hasQuotaGraceSet());
    }

    /**
     * @param copyUsers replaces the users by those in {@code change}
     * @throws RequestRejected if the first revision of a replay needs too much memory, or lacks a lease
     */
    StandbyState apply(StandbyChange change, Runnable copyUsers) {
        StandbyState.Builder state = StandbyState.newBuilder();
        StandbyRecord before = record.build();
        try {
            step(change, copyUsers);
        } catch (Refusal | MalformedHistoryException | MvccException refused) {
            state.setRefusal(String.valueOf(refused.getMessage()));
        }
        if (!record.build().equals(before)) {
            batch.putMeta(StoredStandby.NAME, record.build().toByteString());
            later.accept(ApplyObserver::standbyChanged);
        }
        return state.setRecord(record).setRevision(batch.revision()).build();
    }

    private void step(StandbyChange change, Runnable copyUsers)
            throws Refusal, MalformedHistoryException {
        if (!change.hasClaim() && !change.hasClose() && !change.hasTrial()) {
            require(record.getSource() != 0 && record.getSource() == change.getSource(),
                    "the cluster is not a standby of the given source cluster: check the endpoints");
            require(Members.alarms(batch).isEmpty(),
                    "the cluster has an alarm: see etcdctl alarm list");
            require(record.getFilledTo().isEmpty() || change.hasFill() || change.hasLeases()
                    || change.hasUsers() || change.hasSourceMembers(),
                    "the cluster has not finished loading a snapshot of its source");
        }
        switch (change.getStepCase()) {
            case CLAIM -> record.setAttempt(record.getAttempt() + 1);
            case CLOSE -> close(change.getSource(), change.getClose());
            case OPEN -> decide(change.getOpen(), 0);
            case FILL -> fill(change.getFill());
            case REPLAY -> replay(change.getReplay());
            case TRIAL ->
                change.getTrial().getRevisionsList().forEach(writes -> write(writes).rollback());
            case COMPACT -> compact(change.getCompact());
            case LEASES -> change(change.getLeases());
            case USERS -> {
                copyUsers.run();
                record.setHasCopiedUsers(true);
            }
            case SOURCE_MEMBERS -> {
                require(rules.hasSourceMembers(),
                        "the cluster version is too old to store the source's member list: start or remove each member that is down");
                record.setSourceMembers(change.getSourceMembers());
            }
            case STEP_NOT_SET -> throw new Refusal(
                    "this member's release does not support the requested standby operation: upgrade the member");
        }
    }

    private void close(long source, long attempt) throws Refusal {
        require(source != 0 && record.getSource() == 0, "the cluster is already a standby");
        require(batch.revision() == 1
                || Members.alarms(batch).stream().anyMatch(alarm -> Fences.leadsTo(source, alarm)),
                "the cluster has keys of its own, so it cannot become a standby");
        decide(attempt, source);
    }

    private void decide(long attempt, long source) throws Refusal {
        require(attempt == record.getAttempt(),
                "a newer migrate command has superseded this one: run only one at a time");
        record.clear().setSource(source).setAttempt(attempt + 1);
    }

    private void fill(Fill fill) throws Refusal, MalformedHistoryException {
        if (record.getFilledTo().isEmpty()) {
            require(fill.getRowsCount() == 0 && !fill.getIsLast()
                    && fill.getAfter().size() > Long.BYTES
                    && fill.getAfter().asReadOnlyByteBuffer().getLong() == batch.revision(),
                    "the snapshot transfer does not start at the standby's current revision");
            record.setFilledTo(fill.getAfter());
        }
        require(fill.getAfter().equals(record.getFilledTo()),
                "this part of the snapshot does not follow the last"
                        + " part that the standby received");
        for (HistoryRow row : fill.getRowsList()) {
            require(ByteString.unsignedLexicographicalComparator().compare(row.getPosition(),
                    record.getFilledTo()) > 0,
                    "the snapshot's records are not in revision order");
            batch.importChange(position(row), row.getKeyValue());
            record.setFilledTo(row.getPosition());
        }
        if (fill.getIsLast()) {
            compact(fill.getCompactRevision());
            record.clearFilledTo();
        }
    }

    /* The store keeps a put without a key-value, but not such a deletion. */
    private ByteString position(HistoryRow row) {
        boolean isBump = row.getKeyValue().isEmpty()
                && row.getPosition().size() == PUT_POSITION_BYTES;
        return isBump && !rules.keepsBumpRow()
                ? row.getPosition().concat(ByteString.copyFromUtf8("t"))
                : row.getPosition();
    }

    private void replay(Replay replay) throws Refusal {
        require(replay.getFirst() == batch.revision() + 1,
                "the replicated writes are out of sequence: the cluster is at revision "
                        + batch.revision());
        long eventBytesMax = batch.eventBytes() + EVENT_BYTES_MAX;
        try {
            for (int i = 0; i < replay.getRevisionsCount()
                    && batch.eventBytes() < eventBytesMax; i++) {
                commit(replay.getRevisions(i));
            }
        } catch (RequestRejected rejected) {
            if (batch.revision() < replay.getFirst()) { // Otherwise the next request begins with this revision.
                throw rejected;
            }
        }
    }

    private void commit(Writes writes) throws Refusal {
        WriteTxn txn = write(writes);
        if (txn.revision() == txn.beginRevision()) {
            txn.rollback();
            throw new Refusal("cannot replicate revision " + (batch.revision() + 1)
                    + " from the source: a revision must change at least one key, but this one would change no key"
                    + " on the standby");
        }
        txn.commit();
        if (writes.getRevokedLease() != 0) {
            later.accept(observer -> observer.leaseRevoked(writes.getRevokedLease()));
        }
    }

    /* Returns an open transaction. A revocation is never split into parts, since the source has made it in one revision. */
    private WriteTxn write(Writes writes) {
        WriteTxn txn = batch.begin();
        try {
            if (writes.getRevokedLease() != 0) {
                txn.revokeLease(writes.getRevokedLease(), key -> {
                    allowance.take(Allowance.deletionBytes(1, key.size()));
                    return true;
                });
            } else {
                requireKeys(writes);
                // The size of the events ends a replay. So it must not depend on the release, or on how a member has stored the values.
                new TxnApplier(txn, batch.compactRevision(), allowance).readingAllPrevious()
                        .txn(TxnRequest.newBuilder().addAllSuccess(writes.getOpsList()).build());
            }
            return txn;
        } catch (RequestRejected | MvccException refused) {
            txn.rollback();
            throw refused;
        }
    }

    private void compact(long revision) {
        long before = batch.compactRevision();
        if (revision > Math.max(0, before)) {
            batch.compact(revision);
            later.accept(observer -> observer.compacted(revision, before));
        }
    }

    private void change(LeaseChanges leases) throws Refusal {
        for (LeaseGrantRequest lease : leases.getGrantedList()) {
            require(lease.getID() != 0 && lease.getTTL() > 0
                    && lease.getTTL() <= LeaseApplier.TTL_SECONDS_MAX,
                    "a lease in the request is invalid: its ID is 0, or its TTL is out of range");
            batch.importLease(new Lease(lease.getID(), lease.getTTL()));
            later.accept(observer -> observer.leaseGranted(lease.getID(), lease.getTTL()));
        }
        for (long id : leases.getEndedList()) {
            WriteTxn txn = batch.begin();
            if (txn.lease(id).isPresent() && txn.revokeLease(id, _ -> false)) {
                later.accept(observer -> observer.leaseRevoked(id));
            }
            txn.commit();
        }
    }

    /* No service has checked these operations. */
    private static void requireKeys(Writes writes) {
        for (RequestOp op : writes.getOpsList()) {
            if (op.getRequestPut().getKey().isEmpty()
                    && op.getRequestDeleteRange().getKey().isEmpty()) {
                throw new RequestRejected(EtcdError.EMPTY_KEY);
            }
        }
    }

    private static void require(boolean holds, String otherwise) throws Refusal {
        if (!holds) {
            throw new Refusal(otherwise);
        }
    }
}
