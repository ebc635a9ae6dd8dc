// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.jangada.api.etcd.Compare;
import io.jangada.api.etcd.DeleteRangeRequest;
import io.jangada.api.etcd.LeaseGrantRequest;
import io.jangada.api.etcd.LeaseRevokeRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RequestOp;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.server.internal.error.EtcdError;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * A prefix with more data than a small heap holds, and the requests that touch all of it. If the cluster refuses a request, the next one
 * covers fewer keys. So the request that the cluster carries out is nearly the largest that it admits. For one thread.
 */
final class BulkKeys {
    /** How the data is divided. */
    enum Shape {
        /** A member must not hold the values of the keys that it deletes or compares. */
        LARGE_VALUES(90, 0, 1_400_000),
        /** A member holds the keys that it deletes. */
        LONG_KEYS(7_000, 8_000, 0),
        /** Version 1 revokes their lease at one revision; version 2 deletes 100,000 keys at a time. */
        MANY_KEYS(100_500, 0, 0);

        private final int keyCount;
        private final int keyPaddingBytes;
        private final int valueBytes;

        Shape(int keyCount, int keyPaddingBytes, int valueBytes) {
            this.keyCount = keyCount;
            this.keyPaddingBytes = keyPaddingBytes;
            this.valueBytes = valueBytes;
        }
    }

    private static final int TXN_BYTES_MAX = 1_400_000;
    private static final long TTL_SECONDS = 3_600;

    private final LargeRequests requests;
    private final Ledger ledger;
    private final Shape shape;
    private final long lease;
    /** The keys before this number are missing. */
    private int first;
    private boolean isRevoked;

    private BulkKeys(MixedCluster cluster, Shape shape, long lease) {
        this.requests = new LargeRequests(cluster);
        this.ledger = cluster.ledger();
        this.shape = shape;
        this.lease = lease;
        first = shape.keyCount;
    }

    /** Puts the keys through {@code receiver}, all with one lease. A cluster has only one such prefix. */
    static BulkKeys put(MixedCluster cluster, MemberProcess receiver, Shape shape) {
        long lease = Calls.answered(receiver, kv -> Calls.leases(kv)
                .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(TTL_SECONDS).build())).getID();
        var keys = new BulkKeys(cluster, shape, lease);
        keys.fill(receiver);
        cluster.print("put " + shape + " through " + MixedCluster.name(receiver));
        return keys;
    }

    /** Puts the keys that are missing. */
    void fill(MemberProcess receiver) {
        int keysATxn = Math.clamp(TXN_BYTES_MAX / (shape.keyPaddingBytes + shape.valueBytes + 1), 1,
                LargeRequests.TXN_OPS_MAX);
        String padding = "k".repeat(shape.keyPaddingBytes);
        ByteString value = Calls.zeros(shape.valueBytes);
        for (int from = 0; from < first; from += keysATxn) {
            TxnRequest.Builder txn = TxnRequest.newBuilder();
            IntStream.range(from, Math.min(from + keysATxn, first)).forEach(number -> txn
                    .addSuccess(Calls.op(Calls.put(key(number) + padding, value).setLease(lease))));
            Calls.answered(receiver, kv -> kv.txn(txn.build()));
        }
        first = 0;
        ledger.expectCount(all(), shape.keyCount);
    }

    Shape shape() {
        return shape;
    }

    /** Compares as many keys as {@code receiver} admits, in a transaction that writes. */
    void compare(MemberProcess receiver) {
        largestAdmitted(count -> requests.transact(receiver, "compare of " + count + " keys",
                TxnRequest.newBuilder()
                        .addCompare(Compare.newBuilder().setKey(next(count).getKey())
                                .setRangeEnd(next(count).getRangeEnd())
                                .setResult(Compare.CompareResult.GREATER).setVersion(-1))
                        .build()));
    }

    /** Reads as many keys as {@code receiver} admits, in a transaction that writes. */
    void read(MemberProcess receiver) {
        largestAdmitted(count -> requests.transact(receiver, "read of " + count + " keys",
                TxnRequest.newBuilder()
                        .addSuccess(RequestOp.newBuilder().setRequestRange(next(count))).build()));
    }

    /** Deletes as many keys as {@code receiver} admits. */
    void delete(MemberProcess receiver) {
        int deleted = largestAdmitted(count -> requests.send(receiver,
                "deletion of " + count + " keys",
                kv -> kv.deleteRange(DeleteRangeRequest.newBuilder().setKey(next(count).getKey())
                        .setRangeEnd(next(count).getRangeEnd()).build())));
        first += deleted;
        ledger.expectCount(all(), shape.keyCount - first);
    }

    /** Revokes the lease, which deletes all keys that are left. */
    void revoke(MemberProcess receiver) {
        if (isRevoked) {
            return;
        }
        boolean isDone = requests.send(receiver, "revocation with " + left() + " keys",
                Calls.once(EtcdError.LEASE_NOT_FOUND, kv -> Calls.leases(kv)
                        .leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease).build())));
        assertThat(isDone).as("the lease is revoked").isTrue();
        isRevoked = true;
        first = shape.keyCount;
        ledger.expectCount(all(), 0);
    }

    private int largestAdmitted(IntPredicate isCarriedOut) {
        int count = left();
        while (count > 0 && !isCarriedOut.test(count)) {
            assertThat(count).as("the keys of a refused request").isGreaterThan(1);
            count = count * 2 / 3;
        }
        return count;
    }

    /** The number of keys that are left. */
    int left() {
        return shape.keyCount - first;
    }

    /** The range of the first {@code count} keys that are left. */
    private RangeRequest next(int count) {
        return Calls.range(key(first), key(first + count)).build();
    }

    private RangeRequest all() {
        return Calls.range(key(0), key(shape.keyCount)).build();
    }

    private static String key(int number) {
        return "bulk/" + (1_000_000 + number);
    }
}
