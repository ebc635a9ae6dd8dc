// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.kv;

import com.google.protobuf.ByteString;
import io.jangada.api.etcd.Compare;
import io.jangada.api.etcd.DeleteRangeRequest;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.api.etcd.RequestOp;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.mvcc.ReadView;
import io.jangada.mvcc.backend.BackendException;
import io.jangada.server.internal.apply.Allowance;
import io.jangada.server.internal.apply.Applier;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.member.LocalMember;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;

/**
 * Chooses the next entry for the end of a lease, so that every member has the memory for it. From version 3 on, that is the revocation,
 * since members apply it in parts that fit. Before that, transactions delete the keys of a large lease until the rest fits. Stateless.
 *
 * <p>A cluster with data of release 0.2.0 or earlier keeps its version after the upgrade, for as long as one of its members is down.
 */
public final class RevocationAdmission {
    private static final RequestAdmission ADMISSION = new RequestAdmission(
            Allowance.ENTRY_BYTES_MAX);
    /** From this version on, the smallest member limits the keys that one entry deletes. */
    private static final int BOUNDED_VERSION = 3;
    /** Version 2 deletes this many keys in one entry. */
    private static final int SECOND_VERSION_KEYS_MAX = 100_000;
    /** A transaction is no longer than this, apart from its last key. */
    private static final int PART_BYTES_MAX = 256 << 10;

    private RevocationAdmission() {}

    /** The cost of revoking {@code lease}. It is at most half a lane, so that other writes get in between the entries of a long revocation. */
    public static WriteCost cost(ReadView view, long lease) {
        int keysMax = (int) (WriteCost.SCANNED_ROWS_MAX / 2 / WriteCost.ofDeleted(1).rows());
        long rows = WriteCost.ofDeleted(keyCount(view, lease, keysMax)).rows();
        return new WriteCost(Math.min(rows, WriteCost.LANE_ROWS / 2), rows, 0);
    }

    /** The number of keys of {@code lease}, but at most {@code countMax}. */
    public static int keyCount(ReadView view, long lease, int countMax) {
        int count = 0;
        for (var keys = view.leaseKeysByPage(lease).iterator(); count < countMax
                && keys.hasNext(); keys.next()) {
            count++;
        }
        return count;
    }

    /**
     * Passes {@code revocation}, or a transaction that must come before it, to {@code admitted}. Calls that or {@code refused}, on this
     * thread or on a reader. Any thread.
     */
    public static void nextEntry(LocalMember member, InternalRaftRequest revocation,
            Consumer<InternalRaftRequest> admitted, Consumer<EtcdError> refused) {
        int version;
        try (ReadView view = member.store().view()) {
            version = Applier.version(view);
        }
        if (version >= BOUNDED_VERSION) {
            admitted.accept(revocation);
            return;
        }
        try {
            member.shortReaders().execute(() -> measure(member, revocation, admitted, refused));
        } catch (RejectedExecutionException _) {
            refused.accept(EtcdError.TOO_MANY_REQUESTS);
        }
    }

    private static void measure(LocalMember member, InternalRaftRequest revocation,
            Consumer<InternalRaftRequest> admitted, Consumer<EtcdError> refused) {
        long lease = revocation.getLeaseRevoke().getID();
        int partBytesMax = Math.min(PART_BYTES_MAX, member.config().maxRequestBytes() / 2);
        InternalRaftRequest.Builder next = revocation.toBuilder();
        try (ReadView view = member.store().view()) {
            if (!fits(view, lease)) {
                next.clearLeaseRevoke().setTxn(part(view, lease, partBytesMax));
            }
        } catch (BackendException _) { // The member stops, and reports that.
            refused.accept(EtcdError.STOPPED);
            return;
        }
        admitted.accept(next.build());
    }

    private static boolean fits(ReadView view, long lease) {
        int version = Applier.version(view);
        long leftBytes = ADMISSION.bytesMax(view);
        long count = 0;
        for (ByteString key : view.leaseKeysByPage(lease)) {
            if (version > 1 && ++count > SECOND_VERSION_KEYS_MAX) {
                break;
            }
            leftBytes -= Allowance.deletionBytes(1, key.size());
            if (leftBytes < 0) {
                return false;
            }
        }
        return true;
    }

    /** Deletes the first keys of {@code lease}, at least one. It deletes none if a client has taken one of them from the lease meanwhile. */
    private static TxnRequest part(ReadView view, long lease, int partBytesMax) {
        long leftHeldBytes = ADMISSION.bytesMax(view) / 2; // The compares need memory too.
        long leftPartBytes = partBytesMax;
        TxnRequest.Builder part = TxnRequest.newBuilder();
        for (ByteString key : view.leaseKeysByPage(lease)) {
            TxnRequest one = deletion(key, lease);
            part.mergeFrom(one);
            leftHeldBytes -= Allowance.deletionBytes(1, key.size());
            leftPartBytes -= one.getSerializedSize();
            if (leftHeldBytes <= 0 || leftPartBytes <= 0) {
                break;
            }
        }
        return part.build();
    }

    private static TxnRequest deletion(ByteString key, long lease) {
        return TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder().setKey(key).setTarget(Compare.CompareTarget.LEASE)
                        .setResult(Compare.CompareResult.EQUAL).setLease(lease))
                .addSuccess(RequestOp.newBuilder()
                        .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(key)))
                .build();
    }
}
