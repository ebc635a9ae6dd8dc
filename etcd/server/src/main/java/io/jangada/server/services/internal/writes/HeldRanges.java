// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.services.internal.writes;

import io.jangada.api.etcd.Compare;
import io.jangada.api.etcd.DeleteRangeRequest;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RequestOp;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.mvcc.RangePage;
import io.jangada.mvcc.ReadView;
import io.jangada.server.apply.Allowance;
import io.jangada.server.apply.RangeReader;
import io.jangada.server.apply.RequestRejected;
import io.jangada.server.error.EtcdError;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The key-values that every member would have to hold in memory at once to apply an entry: those that the request returns, deletes or
 * writes again. Members refuse to apply an entry that exceeds its {@link Allowance}. This member checks that before it proposes the entry,
 * so that a doomed entry does not delay others. Immutable.
 *
 * @param returned ranges whose key-values are read; the range of a single key has no end
 * @param deleted ranges that are deleted without being returned; only their keys are read
 * @param compared ranges that are compared; only the program of version 1 holds them
 */
public record HeldRanges(List<RangeRequest> returned, List<RangeRequest> deleted,
        List<RangeRequest> compared) {

    private static final int PAGE_BYTES = 1 << 20;

    /** Copies the lists. */
    public HeldRanges {
        returned = List.copyOf(returned);
        deleted = List.copyOf(deleted);
        compared = List.copyOf(compared);
    }

    /** The range of a deletion. */
    public static HeldRanges of(DeleteRangeRequest request) {
        return of(TxnRequest.newBuilder()
                .addSuccess(RequestOp.newBuilder().setRequestDeleteRange(request)).build());
    }

    /** The ranges of both branches, since the compares are not evaluated yet. */
    public static HeldRanges of(TxnRequest request) {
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
     * The same ranges as the program of version 1 holds them. It reads the values of all keys that it deletes or compares, and a whole
     * range before it sorts or filters it.
     */
    HeldRanges inFirstVersion() {
        Stream<RangeRequest> read = returned.stream().map(range -> RangeRequest.newBuilder()
                .setKey(range.getKey()).setRangeEnd(range.getRangeEnd())
                .setRevision(range.getRevision()).setLimit(RangeReader.fetched(range)).build());
        Stream<RangeRequest> others = Stream.concat(deleted.stream(), compared.stream())
                .map(range -> range.toBuilder().clearKeysOnly().build());
        return new HeldRanges(Stream.concat(read, others).toList(), List.of(), List.of());
    }

    /**
     * Whether the returned and deleted ranges fit in any state, so that no read is needed: they are single keys, with values of at most
     * {@code valueBytesMax}.
     */
    public boolean surelyFit(long valueBytesMax, long bytesMax) {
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
        } catch (RequestRejected tooLarge) {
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

    /** Whether the programs of versions 1 and 2 can delete the ranges in {@code bytesMax}. Event loops must not call it. */
    boolean fitOlderDeletions(ReadView view, long bytesMax) {
        long leftBytes = bytesMax;
        for (RangeRequest range : deleted) {
            RangeRequest rest = range;
            RangePage page;
            do {
                page = RangeReader.page(view, rest, 0, PAGE_BYTES);
                leftBytes -= olderDeletionBytes(page.keyValues().size(),
                        page.keyValues().stream().mapToLong(kv -> kv.key().size()).sum());
                if (leftBytes < 0) {
                    return false;
                }
                rest = page.hasMore()
                        ? RangeReader.after(rest, page.keyValues().getLast().key())
                        : rest;
            } while (page.hasMore());
        }
        return true;
    }

    /**
     * The memory in which the programs of versions 1 and 2 delete keys. They need three times as many copies of each key as
     * {@link Allowance#deletionBytes} estimates, since they encode the whole batch in the heap.
     */
    static long olderDeletionBytes(long count, long keyBytes) {
        return Allowance.deletionBytes(count, 3 * keyBytes);
    }
}
