// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.kv;

import io.jangada.api.etcd.Compare;
import io.jangada.api.etcd.DeleteRangeRequest;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RequestOp;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.mvcc.ReadView;
import io.jangada.server.internal.apply.Allowance;
import io.jangada.server.internal.apply.RangeReader;
import io.jangada.server.internal.apply.RequestRejected;
import io.jangada.server.internal.error.EtcdError;
import java.util.ArrayList;
import java.util.List;

/**
 * The key-values that every member would have to hold in memory at once to apply an entry: those that the request returns, deletes or
 * writes again. Members refuse to apply an entry that exceeds its {@link Allowance}. This member checks that before it proposes the entry,
 * so that a doomed entry does not delay others. Immutable.
 *
 * @param returned ranges whose key-values are read; the range of a single key has no end
 * @param deleted ranges that are deleted without being returned; only their keys are read
 * @param compared ranges that are compared; they take time, but no memory
 */
record HeldRanges(List<RangeRequest> returned, List<RangeRequest> deleted,
        List<RangeRequest> compared) {

    /** Copies the lists. */
    HeldRanges {
        returned = List.copyOf(returned);
        deleted = List.copyOf(deleted);
        compared = List.copyOf(compared);
    }

    /** The range of a deletion. */
    static HeldRanges of(DeleteRangeRequest request) {
        return of(TxnRequest.newBuilder()
                .addSuccess(RequestOp.newBuilder().setRequestDeleteRange(request)).build());
    }

    /** The ranges of both branches, since the compares are not evaluated yet. */
    static HeldRanges of(TxnRequest request) {
        List<RangeRequest> returned = new ArrayList<>();
        List<RangeRequest> deleted = new ArrayList<>();
        List<RangeRequest> compared = new ArrayList<>();
        gather(request, returned, deleted, compared);
        return new HeldRanges(returned, deleted, compared);
    }

    private static void gather(TxnRequest request, List<RangeRequest> returned,
            List<RangeRequest> deleted, List<RangeRequest> compared) {
        for (Compare compare : request.getCompareList()) {
            if (!compare.getRangeEnd().isEmpty()) {
                compared.add(RangeRequest.newBuilder().setKey(compare.getKey())
                        .setRangeEnd(compare.getRangeEnd()).build());
            }
        }
        request.getSuccessList().forEach(op -> gather(op, returned, deleted, compared));
        request.getFailureList().forEach(op -> gather(op, returned, deleted, compared));
    }

    private static void gather(RequestOp op, List<RangeRequest> returned,
            List<RangeRequest> deleted, List<RangeRequest> compared) {
        switch (op.getRequestCase()) {
            case REQUEST_RANGE -> {
                if (!op.getRequestRange().getCountOnly()) {
                    returned.add(op.getRequestRange());
                }
            }
            case REQUEST_DELETE_RANGE -> {
                DeleteRangeRequest delete = op.getRequestDeleteRange();
                (delete.getPrevKv() ? returned : deleted).add(RangeRequest.newBuilder()
                        .setKey(delete.getKey()).setRangeEnd(delete.getRangeEnd())
                        .setKeysOnly(!delete.getPrevKv()).build());
            }
            case REQUEST_TXN -> gather(op.getRequestTxn(), returned, deleted, compared);
            case REQUEST_PUT -> {
                PutRequest put = op.getRequestPut();
                if (put.getPrevKv() || put.getIgnoreValue()) {
                    returned.add(RangeRequest.newBuilder().setKey(put.getKey()).build());
                }
            }
            case REQUEST_NOT_SET -> {
            }
        }
    }

    /**
     * Whether the returned and deleted ranges fit in any state, so that no read is needed: they are single keys, with values of at most
     * {@code valueBytesMax}.
     */
    boolean surelyFit(long valueBytesMax, long bytesMax) {
        int keys = returned.size() + deleted.size();
        return Allowance.bytes(keys, keys * valueBytesMax) <= bytesMax
                && areSingleKeys(returned) && areSingleKeys(deleted);
    }

    private static boolean areSingleKeys(List<RangeRequest> ranges) {
        for (RangeRequest range : ranges) {
            if (!range.getRangeEnd().isEmpty()) {
                return false;
            }
        }
        return true;
    }

    /**
     * Whether the ranges fit with the data in {@code view}. This reads all of them, so event loops must not call it.
     *
     * @param answerBytesMax the memory for returned key-values
     * @param entryBytesMax the memory for all of them
     */
    boolean fit(ReadView view, long answerBytesMax, long entryBytesMax) {
        Allowance answer = new Allowance(Math.min(answerBytesMax, entryBytesMax),
                EtcdError.REQUEST_TOO_LARGE);
        Allowance entry = new Allowance(entryBytesMax, EtcdError.REQUEST_TOO_LARGE);
        try {
            returned.forEach(range -> measure(view, range, answer));
            entry.take(answer.takenBytes());
            deleted.forEach(range -> RangeReader.measureDeletion(view, range, entry));
            return true;
        } catch (RequestRejected _) {
            return false;
        }
    }

    /* A range at a revision that does not exist holds nothing. The others still count: it may be in the branch that is not taken. */
    private static void measure(ReadView view, RangeRequest range, Allowance allowance) {
        try {
            RangeReader.measure(view, range, allowance);
        } catch (RequestRejected rejected) {
            if (rejected.error() == EtcdError.REQUEST_TOO_LARGE) {
                throw rejected;
            }
        }
    }
}
