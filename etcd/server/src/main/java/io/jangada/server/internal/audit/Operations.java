// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.audit;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.protobuf.ByteString;
import io.jangada.api.etcd.DeleteRangeRequest;
import io.jangada.api.etcd.DeleteRangeResponse;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RequestOp;
import io.jangada.api.etcd.ResponseOp;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.api.etcd.TxnResponse;
import io.jangada.api.etcd.WatchCreateRequest;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The list {@code ops} of a line: what a call does with which keys. It is flat, also for nested transactions, so that one search finds every
 * deletion. For one thread.
 */
final class Operations {
    private final Fields line;
    private final List<Fields> list = new ArrayList<>(1);
    /** The way to the current operation, through the transactions whose outcome is not known. */
    private String branch = "";

    private enum Op {
        PUT, DELETE, GET, WATCH, COMPARE, REVOKE
    }

    Operations(Fields line) {
        this.line = line;
    }

    void put(PutRequest put) {
        add(Op.PUT, put.getKey(), ByteString.EMPTY).lease(put.getLease())
                .flag("ignore_lease", put.getIgnoreLease());
    }

    /** {@code answer} is the response, if there is one. */
    void delete(DeleteRangeRequest delete, @Nullable Object answer) {
        Fields op = add(Op.DELETE, delete.getKey(), delete.getRangeEnd());
        if (answer instanceof DeleteRangeResponse response) {
            op.number("deleted", response.getDeleted());
        }
    }

    void get(RangeRequest range) {
        add(Op.GET, range.getKey(), range.getRangeEnd());
    }

    void watch(WatchCreateRequest watch) {
        add(Op.WATCH, watch.getKey(), watch.getRangeEnd());
    }

    /** Adds the branch that has run, or both branches if {@code answer} does not tell. */
    void txn(TxnRequest txn, @Nullable Object answer) {
        // A response that is sent in parts is empty here.
        TxnResponse known = answer instanceof TxnResponse response
                && response.hasHeader() ? response : null;
        if (known != null) {
            line.bool("succeeded", known.getSucceeded());
        }
        addTxn(txn, known);
    }

    private void addTxn(TxnRequest txn, @Nullable TxnResponse response) {
        for (int i = 0; i < txn.getCompareCount() && line.hasRoom(); i++) {
            add(Op.COMPARE, txn.getCompare(i).getKey(), txn.getCompare(i).getRangeEnd());
        }
        if (response != null) {
            addAll(response.getSucceeded() ? txn.getSuccessList() : txn.getFailureList(),
                    response.getResponsesList());
            return;
        }
        String outer = branch;
        String prefix = outer.isEmpty() ? "" : outer + ".";
        branch = prefix + "success";
        addAll(txn.getSuccessList(), List.of());
        branch = prefix + "failure";
        addAll(txn.getFailureList(), List.of());
        branch = outer;
    }

    /** Adds what a standby copies from its source. {@code revokedLease} is 0 for none. */
    void replayed(List<RequestOp> requests, long revokedLease) {
        addAll(requests, List.of());
        if (revokedLease != 0 && line.hasRoom()) {
            add(Op.REVOKE, ByteString.EMPTY, ByteString.EMPTY).lease(revokedLease);
        }
    }

    private void addAll(List<RequestOp> requests, List<ResponseOp> responses) {
        for (int i = 0; i < requests.size() && line.hasRoom(); i++) {
            RequestOp request = requests.get(i);
            ResponseOp response = i < responses.size() ? responses.get(i) : null;
            switch (request.getRequestCase()) {
                case REQUEST_PUT -> put(request.getRequestPut());
                case REQUEST_DELETE_RANGE -> delete(request.getRequestDeleteRange(),
                        response == null ? null : response.getResponseDeleteRange());
                case REQUEST_RANGE -> get(request.getRequestRange());
                case REQUEST_TXN -> addTxn(request.getRequestTxn(),
                        response == null ? null : response.getResponseTxn());
                case REQUEST_NOT_SET -> {
                }
            }
        }
    }

    @CanIgnoreReturnValue
    private Fields add(Op op, ByteString key, ByteString rangeEnd) {
        if (list.isEmpty()) {
            line.list("ops", list);
        }
        list.add(line.newPart().word("op", op).range(key, rangeEnd).text("branch", branch));
        return list.getLast();
    }
}
