// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation;

import com.google.protobuf.ByteString;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.api.etcd.RequestHeader;
import io.jangada.checker.history.Bytes;
import io.jangada.checker.history.Event;
import io.jangada.checker.history.KeyRange;
import io.jangada.checker.history.KeyValue;
import io.jangada.checker.history.Request;
import io.jangada.mvcc.EventType;
import io.jangada.simulation.wire.EtcdWords;

/** Converts between the checker's types and the server's internal ones. Pure. */
final class Translation {
    private Translation() {}

    static ByteString bytes(Bytes bytes) {
        return EtcdWords.bytes(bytes);
    }

    static Bytes bytes(ByteString bytes) {
        return EtcdWords.bytes(bytes);
    }

    /**
     * Returns the Raft proposal for a request that changes something, with {@code number} as its
     * ID.
     */
    static InternalRaftRequest proposal(Request request, long number) {
        InternalRaftRequest.Builder built = InternalRaftRequest.newBuilder()
                .setHeader(RequestHeader.newBuilder().setID(number));
        switch (request) {
            case Request.Put put -> built.setPut(EtcdWords.put(put));
            case Request.DeleteRange delete -> built.setDeleteRange(EtcdWords.delete(delete));
            case Request.Txn txn -> built.setTxn(EtcdWords.txn(txn));
            case Request.Compact compact -> built.setCompaction(EtcdWords.compact(compact));
            case Request.LeaseGrant grant -> built.setLeaseGrant(EtcdWords.grant(grant));
            case Request.LeaseRevoke revoke -> built.setLeaseRevoke(EtcdWords.revoke(revoke));
            case Request.Range range -> throw new IllegalArgumentException("no proposal: " + range);
            case Request.LeaseKeepAlive alive ->
                throw new IllegalArgumentException("no proposal: " + alive);
        }
        return built.build();
    }

    static KeyValue keyValue(io.jangada.mvcc.KeyValue kv) {
        return new KeyValue(bytes(kv.key()), bytes(kv.value()), kv.createRevision(),
                kv.modRevision(), kv.version(),
                kv.lease());
    }

    static io.jangada.mvcc.KeyRange range(KeyRange range) {
        return new io.jangada.mvcc.KeyRange(bytes(range.key()), bytes(range.end()));
    }

    /**
     * Returns the event in the form that a watcher receives, with or without the previous version.
     */
    static Event event(io.jangada.mvcc.Event event, boolean withPrevious) {
        boolean put = event.type() == EventType.PUT;
        KeyValue kv = keyValue(event.keyValue());
        KeyValue before = withPrevious
                ? event.previous().map(Translation::keyValue).orElse(KeyValue.NONE)
                : KeyValue.NONE;
        return new Event(put ? Event.Kind.PUT : Event.Kind.DELETE,
                put ? kv : KeyValue.deleted(kv.key(), kv.modRevision()), before);
    }
}
