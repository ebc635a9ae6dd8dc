// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.locks;

import com.google.protobuf.ByteString;
import io.jangada.api.etcd.Compare;
import io.jangada.api.etcd.DeleteRangeRequest;
import io.jangada.api.etcd.LeaseGrantRequest;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RequestOp;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.api.etcd.TxnResponse;
import java.util.concurrent.CompletableFuture;

/**
 * The queues of keys that etcd's clients use for locks and elections. A queue is a prefix. A place in it is a key with this prefix and the
 * ID of its lease. The places are ordered by the keys' creation revisions (etcd: clientv3 concurrency). Pure, except for the calls.
 */
final class Queues {
    /** The TTL of the lease for a place whose client brings none, as in etcd. */
    private static final long LEASE_SECONDS = 60;

    private Queues() {}

    /**
     * A place in a queue.
     *
     * @param key the key that represents the place
     * @param revision the revision that created the key
     * @param lease the key's lease; when it ends, the key is deleted
     * @param answer the response of the transaction that created or found the key
     */
    record Place(ByteString key, long revision, long lease, TxnResponse answer) {}

    static ByteString prefix(ByteString name) {
        return name.concat(ByteString.copyFromUtf8("/"));
    }

    /** The end of the range of keys that begin with {@code prefix}, which ends with a slash. */
    static ByteString end(ByteString prefix) {
        return prefix.substring(0, prefix.size() - 1).concat(ByteString.copyFromUtf8("0"));
    }

    /** Creates a key at the end of the queue {@code name}. If the lease already has a key in the queue, takes over that place. */
    static CompletableFuture<Place> enter(LocalKv kv, ByteString name, long lease,
            ByteString value) {
        CompletableFuture<Long> living = lease != 0
                ? CompletableFuture.completedFuture(lease)
                : kv.grant(LeaseGrantRequest.newBuilder().setTTL(LEASE_SECONDS).build())
                        .thenApply(granted -> granted.getID());
        return living.thenCompose(id -> {
            ByteString key = prefix(name).concat(ByteString.copyFromUtf8(Long.toHexString(id)));
            TxnRequest request = TxnRequest.newBuilder().addCompare(created(key, 0))
                    .addSuccess(put(key, value, id)).addFailure(put(key, value, id))
                    .addFailure(get(key)).build();
            return kv.txn(request).thenApply(answer -> place(key, id, answer));
        });
    }

    private static Place place(ByteString key, long lease, TxnResponse answer) {
        long revision = answer.getSucceeded()
                ? answer.getHeader().getRevision()
                : answer.getResponses(1).getResponseRange().getKvs(0).getCreateRevision();
        return new Place(key, revision, lease, answer);
    }

    /** Deletes the key if it still has this creation revision. */
    static CompletableFuture<TxnResponse> leave(LocalKv kv, ByteString key, long revision) {
        return kv.txn(deletion(key, created(key, revision)));
    }

    /** The transaction that deletes the key, unless another client has taken over the place since. */
    static TxnRequest deletionOf(Place place) {
        return deletion(place.key(), Compare.newBuilder().setKey(place.key())
                .setTarget(Compare.CompareTarget.MOD).setResult(Compare.CompareResult.EQUAL)
                .setModRevision(place.answer().getHeader().getRevision()).build());
    }

    private static TxnRequest deletion(ByteString key, Compare condition) {
        return TxnRequest.newBuilder().addCompare(condition)
                .addSuccess(RequestOp.newBuilder().setRequestDeleteRange(
                        DeleteRangeRequest.newBuilder().setKey(key)))
                .build();
    }

    /** Changes the value of the key if it still has this creation revision. */
    static CompletableFuture<TxnResponse> proclaim(LocalKv kv, ByteString key, long revision,
            long lease,
            ByteString value) {
        return kv.txn(TxnRequest.newBuilder().addCompare(created(key, revision))
                .addSuccess(put(key, value, lease)).build());
    }

    /** The request for the first key in the queue {@code name}. */
    static RangeRequest first(ByteString name) {
        ByteString prefix = prefix(name);
        return RangeRequest.newBuilder().setKey(prefix).setRangeEnd(end(prefix)).setLimit(1)
                .setSortTarget(RangeRequest.SortTarget.CREATE)
                .setSortOrder(RangeRequest.SortOrder.ASCEND).build();
    }

    private static Compare created(ByteString key, long revision) {
        return Compare.newBuilder().setKey(key).setTarget(Compare.CompareTarget.CREATE)
                .setResult(Compare.CompareResult.EQUAL).setCreateRevision(revision).build();
    }

    private static RequestOp put(ByteString key, ByteString value, long lease) {
        return RequestOp.newBuilder().setRequestPut(
                PutRequest.newBuilder().setKey(key).setValue(value).setLease(lease)).build();
    }

    private static RequestOp get(ByteString key) {
        return RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(key))
                .build();
    }
}
