// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.etcdfiles;

import com.google.protobuf.ByteString;
import io.jangada.api.etcd.DeleteRangeRequest;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RequestOp;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.mvcc.KeyRange;
import io.jangada.mvcc.ReadView;
import io.jangada.server.internal.apply.Allowance;
import io.jangada.server.internal.apply.RangeReader;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks that the heap suffices for the deletions in etcd's log. A member holds all keys that one entry deletes in memory. It cannot refuse
 * or split such an entry, since etcd deletes any number of keys in one revision. The estimate counts the keys in etcd's database, for the
 * larger branch of a transaction. For one thread.
 */
public final class Deletions {
    private final ReadView database;
    private final long bytesMax;
    /** The memory for deleting each range so far. A log often names the same range many times. */
    private final Map<KeyRange, Long> known = new HashMap<>();

    /** A check that lets one entry use {@code bytesMax} for the keys of {@code database} that it deletes. */
    public Deletions(ReadView database, long bytesMax) {
        this.database = database;
        this.bytesMax = bytesMax;
    }

    /** Throws if {@code request} may need more than the limit. */
    void check(InternalRaftRequest request) throws EntryRefusedException {
        long bytes = request.hasLeaseRevoke()
                ? bytes(database.leaseKeys(request.getLeaseRevoke().getID()))
                : bytes(request.getDeleteRange()) + bytes(request.getTxn());
        if (bytes > bytesMax) {
            throw new EntryRefusedException("a deletion that needs " + bytes
                    + " bytes of memory, but this member's heap allows only " + bytesMax);
        }
    }

    private static long bytes(List<ByteString> keys) {
        return Allowance.deletionBytes(keys.size(),
                keys.stream().mapToLong(ByteString::size).sum());
    }

    private long bytes(TxnRequest txn) {
        return Math.max(branchBytes(txn.getSuccessList()), branchBytes(txn.getFailureList()));
    }

    private long branchBytes(List<RequestOp> ops) {
        long bytes = 0;
        for (RequestOp op : ops) {
            bytes += bytes(op.getRequestDeleteRange()) + bytes(op.getRequestTxn());
        }
        return bytes;
    }

    private long bytes(DeleteRangeRequest delete) {
        KeyRange range = new KeyRange(delete.getKey(), delete.getRangeEnd());
        return range.isSingle() ? 0 : known.computeIfAbsent(range, this::measure);
    }

    private long measure(KeyRange range) {
        Allowance used = Allowance.unlimited();
        RangeReader.measureDeletion(database, RangeRequest.newBuilder().setKey(range.key())
                .setRangeEnd(range.rangeEnd()).setKeysOnly(true).build(), used);
        return used.takenBytes();
    }
}
