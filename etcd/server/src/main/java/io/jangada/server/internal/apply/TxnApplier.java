// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.apply;

import com.google.protobuf.ByteString;
import io.jangada.api.etcd.DeleteRangeRequest;
import io.jangada.api.etcd.DeleteRangeResponse;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.PutResponse;
import io.jangada.api.etcd.RequestOp;
import io.jangada.api.etcd.ResponseOp;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.api.etcd.TxnResponse;
import io.jangada.mvcc.KeyRange;
import io.jangada.mvcc.KeyValue;
import io.jangada.mvcc.RangeOptions.Content;
import io.jangada.mvcc.WriteTxn;
import io.jangada.server.internal.error.EtcdError;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/**
 * Applies puts, deletions and transactions in one open transaction of the store (etcd: package txn).
 *
 * <p>A transaction has three steps. First, all compares, nested ones too, are evaluated on the state before the transaction. Then the
 * chosen operations are checked for errors. Only then is anything written. Apply loop.
 */
final class TxnApplier {
    private final WriteTxn txn;
    private final TxnReader reader;
    /** Limits the memory for the key-values that the request returns, deletes or writes again. */
    private final Allowance allowance;
    private boolean readsAllPrevious;

    TxnApplier(WriteTxn txn, long compactRevision, Allowance allowance) {
        this.txn = txn;
        this.allowance = allowance;
        this.reader = new TxnReader(RangeReader.Source.of(txn), txn.beginRevision(),
                compactRevision, allowance);
    }

    /** Gives each put's event its previous value, even if the response does not need it. Returns this applier. */
    TxnApplier readingAllPrevious() {
        readsAllPrevious = true;
        return this;
    }

    PutResponse put(PutRequest put) {
        if (needsPresent(put)) { // Otherwise the store checks the lease when it writes.
            checkLease(put);
        }
        return write(put);
    }

    private static boolean needsPresent(PutRequest put) {
        return put.getIgnoreValue() || put.getIgnoreLease();
    }

    private PutResponse write(PutRequest put) {
        ByteString value = put.getValue();
        long lease = put.getLease();
        if (needsPresent(put)) {
            KeyValue present = txn.get(put.getKey())
                    .orElseThrow(() -> new RequestRejected(EtcdError.KEY_NOT_FOUND));
            if (put.getIgnoreValue()) {
                value = present.value();
                allowance.take(present);
            }
            lease = put.getIgnoreLease() ? present.lease() : lease;
        }
        allowance.countPut();
        PutResponse.Builder response = PutResponse.newBuilder();
        if (put.getPrevKv()) {
            txn.put(put.getKey(), value, lease).ifPresent(previous -> {
                allowance.take(previous);
                response.setPrevKv(KvMessages.message(previous));
            });
        } else if (readsAllPrevious) {
            txn.put(put.getKey(), value, lease);
        } else {
            txn.set(put.getKey(), value, lease);
        }
        return response.setHeader(KvMessages.header(txn.revision())).build();
    }

    DeleteRangeResponse deleteRange(DeleteRangeRequest delete) {
        DeleteRangeResponse.Builder response = DeleteRangeResponse.newBuilder();
        KeyRange range = new KeyRange(delete.getKey(), delete.getRangeEnd());
        if (delete.getPrevKv()) {
            txn.deleteRange(range, Content.KEYS_AND_VALUES, before -> {
                allowance.take(before);
                response.addPrevKvs(KvMessages.message(before));
            });
            response.setDeleted(response.getPrevKvsCount());
        } else {
            txn.deleteRange(range, Content.KEYS, before -> {
                allowance.take(Allowance.deletionBytes(1, before.key().size()));
                response.setDeleted(response.getDeleted() + 1);
            });
        }
        return response.setHeader(KvMessages.header(txn.revision())).build();
    }

    TxnResponse txn(TxnRequest request) {
        List<Boolean> path = new ArrayList<>();
        decide(request, path);
        check(request, path.iterator());
        return run(request, path.iterator()).setHeader(KvMessages.header(txn.revision())).build();
    }

    private void decide(TxnRequest request, List<Boolean> path) {
        boolean succeeds = request.getCompareList().stream().allMatch(reader::holds);
        path.add(succeeds);
        for (RequestOp op : TxnReader.branch(request, succeeds)) {
            if (op.hasRequestTxn()) {
                decide(op.getRequestTxn(), path);
            }
        }
    }

    private void check(TxnRequest request, Iterator<Boolean> path) {
        for (RequestOp op : TxnReader.branch(request, path.next())) {
            switch (op.getRequestCase()) {
                case REQUEST_RANGE -> reader.check(op.getRequestRange());
                case REQUEST_PUT -> checkPut(op.getRequestPut());
                case REQUEST_TXN -> check(op.getRequestTxn(), path);
                case REQUEST_DELETE_RANGE, REQUEST_NOT_SET -> {
                }
            }
        }
    }

    /* If both the lease and the key are missing, the error names the lease (etcd: checkPut). */
    private void checkPut(PutRequest put) {
        checkLease(put);
        checkPresent(put);
    }

    private void checkPresent(PutRequest put) {
        if (needsPresent(put) && txn.get(put.getKey()).isEmpty()) {
            throw new RequestRejected(EtcdError.KEY_NOT_FOUND);
        }
    }

    private void checkLease(PutRequest put) {
        if (put.getLease() != 0 && txn.lease(put.getLease()).isEmpty()) {
            throw new RequestRejected(EtcdError.LEASE_NOT_FOUND);
        }
    }

    private TxnResponse.Builder run(TxnRequest request, Iterator<Boolean> path) {
        boolean succeeds = path.next();
        TxnResponse.Builder response = TxnResponse.newBuilder().setSucceeded(succeeds);
        for (RequestOp op : TxnReader.branch(request, succeeds)) {
            ResponseOp.Builder one = ResponseOp.newBuilder();
            switch (op.getRequestCase()) {
                case REQUEST_RANGE -> one.setResponseRange(RangeReader
                        .read(reader.source(), op.getRequestRange(), allowance)
                        .setHeader(KvMessages.header(txn.revision())));
                case REQUEST_PUT -> one.setResponsePut(write(op.getRequestPut()));
                case REQUEST_DELETE_RANGE ->
                    one.setResponseDeleteRange(deleteRange(op.getRequestDeleteRange()));
                case REQUEST_TXN -> one.setResponseTxn(run(op.getRequestTxn(), path)
                        .setHeader(KvMessages.header(0)));
                case REQUEST_NOT_SET -> {
                }
            }
            response.addResponses(one);
        }
        return response;
    }
}
