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
            case Response.Put _ -> true;
            case Response.DeleteRange delete -> delete.deleted() > 0;
            case Response.Txn txn -> anyMadeRevision(txn.responses());
            case Response.Range _ -> false;
            case Response.Compact _ -> false;
            case Response.LeaseGrant _ -> false;
            // The response does not say whether the lease had keys.
            case Response.LeaseRevoke _ -> false;
            case Response.LeaseKeepAlive _ -> false;
            case Response.Refused _ -> false;
            case Response.Unknown _ -> false;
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
            case Request.Put _ -> true;
            case Request.DeleteRange _ -> true;
            case Request.LeaseRevoke _ -> true;
            case Request.Txn txn -> anyMayChange(txn.success()) || anyMayChange(txn.failure());
            case Request.Range _ -> false;
            case Request.Compact _ -> false;
            case Request.LeaseGrant _ -> false;
            case Request.LeaseKeepAlive _ -> false;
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
            case Request.LeaseKeepAlive _ -> false;
            case Request.Put _ -> true;
            case Request.DeleteRange _ -> true;
            case Request.Compact _ -> true;
            case Request.LeaseGrant _ -> true;
            case Request.LeaseRevoke _ -> true;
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
