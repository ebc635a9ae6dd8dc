// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.apply;

import com.google.protobuf.ByteString;
import io.jangada.api.etcd.Compare;
import io.jangada.api.etcd.Compare.CompareTarget;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RequestOp;
import io.jangada.api.etcd.ResponseOp;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.api.etcd.TxnResponse;
import io.jangada.mvcc.KeyRange;
import io.jangada.mvcc.KeyValue;
import io.jangada.mvcc.RangeOptions.Content;
import io.jangada.server.internal.error.EtcdError;
import java.util.List;

/**
 * Evaluates the compares and ranges of transactions, and whole read-only transactions (etcd:
 * package txn). Use it only on a thread that may use its source.
 *
 * @param source the state to read
 * @param revision the latest revision that a range may ask for
 * @param compactRevision the earliest one; -1 for no limit
 * @param allowance limits the memory for the key-values of the answer
 */
public record TxnReader(RangeReader.Source source, long revision, long compactRevision,
        Allowance allowance) {

    /** Whether all operations of {@code txn} are ranges, in both branches and in nested transactions. */
    public static boolean isReadOnly(TxnRequest txn) {
        return isReadOnly(txn.getSuccessList()) && isReadOnly(txn.getFailureList());
    }

    /* A plain loop, not a stream: it needs one stack frame for each level of nested transactions, which may be many. */
    private static boolean isReadOnly(List<RequestOp> ops) {
        for (RequestOp op : ops) {
            if (!op.hasRequestRange()
                    && !(op.hasRequestTxn() && isReadOnly(op.getRequestTxn()))) {
                return false;
            }
        }
        return true;
    }

    /** Whether a {@linkplain #isReadOnly read-only} transaction accepts old data: it has ranges, and all are serializable. */
    public static boolean isSerializable(TxnRequest txn) {
        return ranges(txn, false) > 0 && ranges(txn, true) == 0;
    }

    /**
     * The number of ranges in all branches of {@code txn}.
     *
     * @param onlyLinearizable counts only linearizable ranges
     */
    private static long ranges(TxnRequest txn, boolean onlyLinearizable) {
        return ranges(txn.getSuccessList(), onlyLinearizable)
                + ranges(txn.getFailureList(), onlyLinearizable);
    }

    private static long ranges(List<RequestOp> ops, boolean onlyLinearizable) {
        long count = 0;
        for (RequestOp op : ops) {
            if (op.hasRequestTxn()) {
                count += ranges(op.getRequestTxn(), onlyLinearizable);
            } else if (!onlyLinearizable || !op.getRequestRange().getSerializable()) {
                count++;
            }
        }
        return count;
    }

    /**
     * The answer to a {@linkplain #isReadOnly read-only} transaction; its header has only the revision.
     *
     * @throws RequestRejected if a revision is compacted or in the future, or the answer exceeds the allowance
     */
    public TxnResponse read(TxnRequest request) {
        return run(request).setHeader(KvMessages.header(revision)).build();
    }

    /** Whether all compares of {@code request} hold. */
    public boolean succeeds(TxnRequest request) {
        return request.getCompareList().stream().allMatch(this::holds);
    }

    private TxnResponse.Builder run(TxnRequest request) {
        boolean succeeds = succeeds(request);
        TxnResponse.Builder response = TxnResponse.newBuilder().setSucceeded(succeeds);
        for (RequestOp op : branch(request, succeeds)) {
            ResponseOp.Builder one = response.addResponsesBuilder();
            if (op.hasRequestTxn()) {
                one.setResponseTxn(run(op.getRequestTxn()).setHeader(KvMessages.header(0)));
            } else {
                check(op.getRequestRange());
                one.setResponseRange(RangeReader.read(source, op.getRequestRange(), allowance)
                        .setHeader(KvMessages.header(revision)));
            }
        }
        return response;
    }

    /** The operations for this result of the compares. */
    public static List<RequestOp> branch(TxnRequest request, boolean succeeds) {
        return succeeds ? request.getSuccessList() : request.getFailureList();
    }

    /**
     * Checks the revision of a range inside a transaction.
     *
     * @throws RequestRejected if it is compacted or in the future
     */
    public void check(RangeRequest range) {
        if (range.getRevision() > revision) {
            throw new RequestRejected(EtcdError.FUTURE_REVISION);
        }
        // Outside a transaction, a negative revision means the newest one. Inside, it counts as compacted (etcd: checkRange).
        if (range.getRevision() != 0 && range.getRevision() < compactRevision) {
            throw new RequestRejected(EtcdError.COMPACTED);
        }
    }

    boolean holds(Compare compare) {
        Content looked = switch (compare.getTarget()) {
            case VALUE, LEASE -> Content.KEYS_AND_VALUES;
            case VERSION, CREATE, MOD, UNRECOGNIZED -> Content.KEYS;
        };
        KeyRange range = new KeyRange(compare.getKey(), compare.getRangeEnd());
        return RangeReader.allMatch(source, range, looked, kv -> {
            if (!range.isSingle()) { // Bounds the time: all other writes wait until the whole range is read.
                allowance.takeCompared(kv);
            }
            return holds(compare, kv);
        })
                .orElseGet(() -> compare.getTarget() != CompareTarget.VALUE
                        && holds(compare, KeyValue.deleted(compare.getKey(), 0)));
    }

    private static boolean holds(Compare compare, KeyValue kv) {
        int order = switch (compare.getTarget()) {
            case VERSION -> Long.compare(kv.version(), compare.getVersion());
            case CREATE -> Long.compare(kv.createRevision(), compare.getCreateRevision());
            case MOD -> Long.compare(kv.modRevision(), compare.getModRevision());
            case LEASE -> Long.compare(kv.lease(), compare.getLease());
            case VALUE -> ByteString.unsignedLexicographicalComparator().compare(kv.value(),
                    compare.getValue());
            case UNRECOGNIZED -> 0;
        };
        return switch (compare.getResult()) {
            case EQUAL -> order == 0;
            case NOT_EQUAL -> order != 0;
            case GREATER -> order > 0;
            case LESS -> order < 0;
            case UNRECOGNIZED -> true;
        };
    }
}
