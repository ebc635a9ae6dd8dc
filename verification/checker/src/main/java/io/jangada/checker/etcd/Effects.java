// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.checker.etcd;

import io.jangada.checker.history.Operation;
import io.jangada.checker.history.Request;
import io.jangada.checker.history.Response;
import java.util.List;

/** Functions that classify an operation by its request and response. Pure functions. */
public final class Effects {
    private Effects() {}

    /**
     * Whether the response says that the request changed keys. Then the response's revision belongs
     * to this request.
     */
    public static boolean madeRevision(Response response) {
        return switch (response) {
            case Response.Put ignored -> true;
            case Response.DeleteRange delete -> delete.deleted() > 0;
            case Response.Txn txn -> anyMadeRevision(txn.responses());
            case Response.Range ignored -> false;
            case Response.Compact ignored -> false;
            case Response.LeaseGrant ignored -> false;
            // The response does not say whether the lease had keys.
            case Response.LeaseRevoke ignored -> false;
            case Response.LeaseKeepAlive ignored -> false;
            case Response.Refused ignored -> false;
            case Response.Unknown ignored -> false;
        };
    }

    private static boolean anyMadeRevision(List<Response.Done> responses) {
        for (Response.Done each : responses) {
            if (madeRevision(each)) {
                return true;
            }
        }
        return false;
    }

    /** Whether the request can change keys. */
    public static boolean mayChange(Request request) {
        return switch (request) {
            case Request.Put ignored -> true;
            case Request.DeleteRange ignored -> true;
            case Request.LeaseRevoke ignored -> true;
            case Request.Txn txn -> anyMayChange(txn.success()) || anyMayChange(txn.failure());
            case Request.Range ignored -> false;
            case Request.Compact ignored -> false;
            case Request.LeaseGrant ignored -> false;
            case Request.LeaseKeepAlive ignored -> false;
        };
    }

    private static boolean anyMayChange(List<Request.Op> ops) {
        return ops.stream().anyMatch(Effects::mayChange);
    }

    /**
     * Whether the response must show a revision at least as new as all that were shown before the
     * operation began.
     */
    public static boolean isLinearizable(Operation operation) {
        return switch (operation.request()) {
            case Request.Range range -> range.consistency() == Request.Consistency.LINEARIZABLE;
            case Request.Txn txn -> mayChange(txn) || !readsOnlySerializably(txn);
            // Its header has the revision of the member that answers, which may lag behind.
            case Request.LeaseKeepAlive ignored -> false;
            case Request.Put ignored -> true;
            case Request.DeleteRange ignored -> true;
            case Request.Compact ignored -> true;
            case Request.LeaseGrant ignored -> true;
            case Request.LeaseRevoke ignored -> true;
        };
    }

    private static boolean readsOnlySerializably(Request.Txn txn) {
        return isSerializable(txn.success()) && isSerializable(txn.failure());
    }

    private static boolean isSerializable(List<Request.Op> ops) {
        return ops.stream().allMatch(op -> op instanceof Request.Range range
                && range.consistency() == Request.Consistency.SERIALIZABLE);
    }
}
