// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.kv;

import com.google.protobuf.ByteString;
import io.jangada.api.etcd.Compare;
import io.jangada.api.etcd.DeleteRangeRequest;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RangeRequest.SortOrder;
import io.jangada.api.etcd.RangeRequest.SortTarget;
import io.jangada.api.etcd.RequestOp;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.server.internal.apply.RequestRejected;
import io.jangada.server.internal.error.EtcdError;
import java.util.List;

/** Checks requests without looking at the store (etcd: v3rpc key checks). Pure. */
public final class KvCheck {
    private static final ByteString ALL_THAT_FOLLOW = ByteString.copyFrom(new byte[1]);

    /**
     * Bounds a transaction's operations and compares in total, as a multiple of the limit for one path: the check compares keys across all
     * branches.
     */
    private static final int NESTED_FACTOR = 64;

    private KvCheck() {}

    public static void check(RangeRequest request) {
        requireKey(request.getKey());
        if (request.getSortOrder() == SortOrder.UNRECOGNIZED
                || request.getSortTarget() == SortTarget.UNRECOGNIZED) {
            throw new RequestRejected(EtcdError.INVALID_SORT_OPTION);
        }
    }

    public static void check(PutRequest request) {
        requireKey(request.getKey());
        if (request.getIgnoreValue() && !request.getValue().isEmpty()) {
            throw new RequestRejected(EtcdError.VALUE_PROVIDED);
        }
        if (request.getIgnoreLease() && request.getLease() != 0) {
            throw new RequestRejected(EtcdError.LEASE_PROVIDED);
        }
    }

    public static void check(DeleteRangeRequest request) {
        requireKey(request.getKey());
    }

    /** Checks a transaction with at most {@code opsMax} operations on each path, and its nested transactions. */
    public static void check(TxnRequest request, int opsMax) {
        if (count(request) > (long) NESTED_FACTOR * opsMax) {
            throw new RequestRejected(EtcdError.TOO_MANY_OPS);
        }
        checkOps(request, opsMax);
        checkWrites(request.getSuccessList());
        checkWrites(request.getFailureList());
    }

    private static void checkWrites(List<RequestOp> ops) {
        if (ops.size() > 1 || (ops.size() == 1 && ops.getFirst().hasRequestTxn())) {
            written(ops);
        }
    }

    /** The number of operations and compares in all levels and branches. */
    private static long count(TxnRequest request) {
        return request.getCompareCount() + count(request.getSuccessList())
                + count(request.getFailureList());
    }

    private static long count(List<RequestOp> ops) {
        long count = ops.size();
        for (RequestOp op : ops) {
            if (op.hasRequestTxn()) {
                count += count(op.getRequestTxn());
            }
        }
        return count;
    }

    private static void checkOps(TxnRequest request, int opsMax) {
        int ops = Math.max(request.getCompareCount(),
                Math.max(request.getSuccessCount(), request.getFailureCount()));
        if (ops > opsMax) {
            throw new RequestRejected(EtcdError.TOO_MANY_OPS);
        }
        for (Compare compare : request.getCompareList()) {
            requireKey(compare.getKey());
        }
        request.getSuccessList().forEach(op -> check(op, opsMax - ops));
        request.getFailureList().forEach(op -> check(op, opsMax - ops));
    }

    private static void check(RequestOp op, int opsMax) {
        switch (op.getRequestCase()) {
            case REQUEST_RANGE -> check(op.getRequestRange());
            case REQUEST_PUT -> check(op.getRequestPut());
            case REQUEST_DELETE_RANGE -> check(op.getRequestDeleteRange());
            case REQUEST_TXN -> checkOps(op.getRequestTxn(), opsMax);
            case REQUEST_NOT_SET -> throw new RequestRejected(EtcdError.KEY_NOT_FOUND);
        }
    }

    /* Refuses a transaction that could write a key twice. On each path, a key may be put only once. It must not be put if the same path
     * deletes it on the same level, on a higher one, or in an earlier nested transaction. A later nested transaction may delete what an
     * earlier one puts. The two branches of a transaction exclude each other. Deletions to the end of all keys are ignored (etcd:
     * checkIntervals). */
    private static WrittenKeys written(List<RequestOp> ops) {
        WrittenKeys all = new WrittenKeys();
        for (RequestOp op : ops) {
            DeleteRangeRequest delete = op.getRequestDeleteRange();
            if (op.hasRequestDeleteRange() && !delete.getRangeEnd().equals(ALL_THAT_FOLLOW)) {
                all.delete(delete.getKey(), delete.getRangeEnd().isEmpty()
                        ? delete.getKey().concat(ALL_THAT_FOLLOW)
                        : delete.getRangeEnd());
            }
        }
        for (RequestOp op : ops) {
            if (op.hasRequestTxn()) {
                WrittenKeys success = written(op.getRequestTxn().getSuccessList());
                WrittenKeys failure = written(op.getRequestTxn().getFailureList());
                requireFree(!all.touches(success) && !all.touches(failure));
                all.add(success);
                all.add(failure);
            }
        }
        for (RequestOp op : ops) {
            if (op.hasRequestPut()) {
                requireFree(all.put(op.getRequestPut().getKey()));
            }
        }
        return all;
    }

    private static void requireFree(boolean free) {
        if (!free) {
            throw new RequestRejected(EtcdError.DUPLICATE_KEY);
        }
    }

    private static void requireKey(ByteString key) {
        if (key.isEmpty()) {
            throw new RequestRejected(EtcdError.EMPTY_KEY);
        }
    }
}
