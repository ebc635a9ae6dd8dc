// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.apply;

import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RequestOp;
import io.jangada.api.etcd.TxnRequest;

/**
 * Removes the parts of a request that only its answer needs: previous key-values, and the results
 * of ranges. No client waits for an entry from etcd's log, and etcd has no limit for the size of an
 * answer. The request changes the state as before, but it needs fewer permissions: so check those
 * first. Pure.
 */
final class Unanswered {
    private Unanswered() {}

    static InternalRaftRequest of(InternalRaftRequest request) {
        InternalRaftRequest.Builder plain = request.toBuilder();
        if (request.hasDeleteRange()) {
            plain.getDeleteRangeBuilder().clearPrevKv();
        } else if (request.hasTxn()) {
            plain.setTxn(of(request.getTxn()));
        }
        return plain.build();
    }

    private static TxnRequest of(TxnRequest txn) {
        TxnRequest.Builder plain = TxnRequest.newBuilder().addAllCompare(txn.getCompareList());
        for (RequestOp op : txn.getSuccessList()) {
            plain.addSuccess(of(op));
        }
        for (RequestOp op : txn.getFailureList()) {
            plain.addFailure(of(op));
        }
        return plain.build();
    }

    private static RequestOp of(RequestOp op) {
        RequestOp.Builder plain = op.toBuilder();
        switch (op.getRequestCase()) {
            // The revision stays: if it is compacted or in the future, the whole transaction fails.
            case REQUEST_RANGE -> plain.setRequestRange(
                    RangeRequest.newBuilder().setKey(op.getRequestRange().getKey())
                            .setRevision(op.getRequestRange().getRevision()).setCountOnly(true));
            case REQUEST_PUT -> plain.getRequestPutBuilder().clearPrevKv();
            case REQUEST_DELETE_RANGE -> plain.getRequestDeleteRangeBuilder().clearPrevKv();
            case REQUEST_TXN -> plain.setRequestTxn(of(op.getRequestTxn()));
            case REQUEST_NOT_SET -> {
            }
        }
        return plain.build();
    }
}
