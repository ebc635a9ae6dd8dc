// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.apply;

import com.google.protobuf.ByteString;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.mvcc.ApplyBatch;
import io.jangada.raft.model.EntryId;
import io.jangada.server.internal.auth.AuthStore;
import io.jangada.server.internal.error.EtcdError;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The rules for applying an entry that differ between versions of the state (ADR 11). Immutable.
 *
 * <pre>
 * version  an entry                                        a revocation deletes
 * 1        has no limit                                    all keys of the lease
 * 2        may use 256 MiB; has deeper transactions, and   100,000 keys
 *          other permissions (see AuthStore)
 * 3        may hold what the smallest member has room for  as many of those as fit; it spares a later lease with the same ID
 * 4        is not limited by a member that has not served; the same
 *          gets no access by a permission of unknown type
 * </pre>
 *
 * <p>While the version is unknown, it is 1 or 2. The rules are then those of version 2, but wherever version 1 would do something else,
 * the member stops instead: see {@link #requireKnown}. It then moves its data aside, and gets a snapshot, which includes the version.
 *
 * @param version the version of the state, or {@link AppliedRecord#UNKNOWN_VERSION}
 * @param smallestBytes the {@link EntryMemory} of the smallest member
 */
record ApplyRules(int version, long smallestBytes) {

    private static final int FIRST = 1;
    private static final int SECOND = 2;
    private static final int THIRD = 3;
    private static final int FOURTH = 4;
    private static final int REVOKED_KEYS_MAX = 100_000;
    /** The maximum depth of nested messages in version 1: protobuf's default. */
    private static final int FIRST_DEPTH_MAX = 100;

    /** The maximum depth of nested messages that every possible version reads. */
    int depthMax() {
        return version >= SECOND ? Applier.DEPTH_MAX : FIRST_DEPTH_MAX;
    }

    /** The error if the caller of {@code request} lacks a permission. */
    Optional<EtcdError> refusal(AuthStore auth, ApplyBatch batch, InternalRaftRequest request,
            EntryId entry) {
        if (version != AppliedRecord.UNKNOWN_VERSION) {
            return auth.refusal(batch, request, version);
        }
        Optional<EtcdError> refusal = auth.refusal(batch, request, SECOND);
        if (refusal.isPresent() != auth.refusal(batch, request, FIRST).isPresent()) {
            requireKnown(entry);
        }
        return refusal;
    }

    /** A new allowance for {@code request}. etcd has no limit for its entries; the import has checked that the heap suffices. */
    Allowance allowance(InternalRaftRequest request) {
        return isUnlimited(request)
                ? Allowance.unlimited()
                : new Allowance(Allowance.ENTRY_BYTES_MAX,
                        version >= THIRD ? smallestBytes : Allowance.ENTRY_BYTES_MAX,
                        EtcdError.REQUEST_TOO_LARGE);
    }

    /**
     * Returns a predicate that decides, key by key, how far the revocation {@code request} may go.
     * It always accepts the first key.
     */
    Predicate<ByteString> revokedKeys(InternalRaftRequest request, Allowance allowance) {
        return isUnlimited(request)
                ? new RevokedKeys(Long.MAX_VALUE, Long.MAX_VALUE, allowance)
                : new RevokedKeys(REVOKED_KEYS_MAX,
                        version >= THIRD ? smallestBytes : Long.MAX_VALUE, allowance);
    }

    private boolean isUnlimited(InternalRaftRequest request) {
        return version == FIRST || request.getHeader().getFromEtcd();
    }

    /** Whether a lease has the index of the entry that granted it. */
    boolean hasGrantIndexes() {
        return version >= THIRD;
    }

    /** Whether an entry can store the remaining times of leases. */
    boolean hasLeaseCheckpoints() {
        return version >= AppliedRecord.LEASE_CHECKPOINTS_VERSION;
    }

    /** Whether the cluster can be a standby. */
    boolean hasStandby() {
        return version >= StoredStandby.FIRST_VERSION;
    }

    /** Whether a standby can record the members of its source. */
    boolean hasSourceMembers() {
        return version >= FOURTH;
    }

    /** Whether a fill keeps the row that {@code --bump-revision} has left in an etcd. */
    boolean keepsBumpRow() {
        return version >= FOURTH;
    }

    /** Whether an entry can set the grace of the quota. */
    boolean hasQuotaGrace() {
        return version >= GraceRecord.FIRST_VERSION;
    }

    /**
     * Call this if versions 1 and 2 differ for {@code entry}.
     *
     * @throws UnknownVersionException if the version is unknown
     */
    void requireKnown(EntryId entry) {
        if (version == AppliedRecord.UNKNOWN_VERSION) {
            throw new UnknownVersionException(entry);
        }
    }

    private static final class RevokedKeys implements Predicate<ByteString> {
        private final long countMax;
        private final long bytesMax;
        private final Allowance allowance;
        private long count;
        private long keyBytes;

        RevokedKeys(long countMax, long bytesMax, Allowance allowance) {
            this.countMax = countMax;
            this.bytesMax = bytesMax;
            this.allowance = allowance;
        }

        @Override
        public boolean test(ByteString key) {
            count++;
            keyBytes += key.size();
            if (count > 1
                    && (count > countMax || Allowance.deletionBytes(count, keyBytes) > bytesMax)) {
                return false;
            }
            allowance.hold(Allowance.deletionBytes(1, key.size()));
            return true;
        }
    }
}
