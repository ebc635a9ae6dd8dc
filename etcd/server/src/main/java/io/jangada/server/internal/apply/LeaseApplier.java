// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.apply;

import com.google.protobuf.MessageLite;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.api.etcd.LeaseCheckpoint;
import io.jangada.api.etcd.LeaseCheckpointResponse;
import io.jangada.api.etcd.LeaseGrantRequest;
import io.jangada.api.etcd.LeaseGrantResponse;
import io.jangada.api.etcd.LeaseRevokePart;
import io.jangada.api.etcd.LeaseRevokeResponse;
import io.jangada.mvcc.WriteTxn;
import io.jangada.raft.model.EntryId;
import io.jangada.server.internal.error.EtcdError;

/**
 * Applies one grant, revocation or set of checkpoints in an open transaction of the store. Apply loop.
 *
 * @param entry the entry that contains the request
 */
record LeaseApplier(WriteTxn txn, ApplyRules rules, EntryId entry) {

    static final long TTL_SECONDS_MAX = 9_000_000_000L;

    /** A lease from etcd's log gets no grant index: another member may have it from etcd's database, without one. */
    LeaseGrantResponse grant(LeaseGrantRequest request, boolean isFromEtcd) {
        if (request.getID() == 0) {
            throw new RequestRejected(EtcdError.LEASE_NOT_FOUND);
        }
        if (request.getTTL() > TTL_SECONDS_MAX) {
            throw new RequestRejected(EtcdError.LEASE_TTL_TOO_LARGE);
        }
        txn.grantLease(request.getID(), request.getTTL(),
                rules.hasGrantIndexes() && !isFromEtcd ? entry.index() : 0);
        return LeaseGrantResponse.newBuilder().setID(request.getID()).setTTL(request.getTTL())
                .build();
    }

    /** Returns a {@link LeaseRevokeResponse} if the lease has ended, and a {@link LeaseRevokePart} if it has more keys. */
    MessageLite revoke(InternalRaftRequest request, Allowance allowance) {
        long id = request.getLeaseRevoke().getID();
        if (isGrantedLater(id, request)) {
            throw new RequestRejected(EtcdError.LEASE_NOT_FOUND);
        }
        if (txn.revokeLease(id, rules.revokedKeys(request, allowance))) {
            return LeaseRevokeResponse.getDefaultInstance();
        }
        rules.requireKnown(entry);
        return LeaseRevokePart.newBuilder().setIndex(entry.index()).build();
    }

    /** Skips leases that have ended since the proposal (etcd: lessor.Checkpoint). */
    LeaseCheckpointResponse checkpoint(InternalRaftRequest request) {
        for (LeaseCheckpoint one : request.getLeaseCheckpoint().getCheckpointsList()) {
            if (!isGrantedLater(one.getID(), request)) {
                txn.checkpointLease(one.getID(), one.getRemainingTTL());
            }
        }
        return LeaseCheckpointResponse.getDefaultInstance();
    }

    /** Whether {@code request} means an earlier lease with the same ID. */
    private boolean isGrantedLater(long id, InternalRaftRequest request) {
        return request.getGrantIndexMax() != 0
                && txn.leaseGrantIndex(id) > request.getGrantIndexMax();
    }
}
