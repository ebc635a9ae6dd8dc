// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.apply;

import com.google.protobuf.ByteString;
import io.jangada.api.etcd.ResponseHeader;
import io.jangada.api.mvcc.KeyValue;
import io.jangada.mvcc.KeyRange;

/** Conversions between the store's values and the API's messages. */
public final class KvMessages {
    private KvMessages() {}

    /** The API's message for {@code kv}. */
    public static KeyValue message(io.jangada.mvcc.KeyValue kv) {
        return KeyValue.newBuilder().setKey(kv.key()).setCreateRevision(kv.createRevision())
                .setModRevision(kv.modRevision()).setVersion(kv.version()).setValue(kv.value())
                .setLease(kv.lease()).build();
    }

    /**
     * The range of keys of a request.
     *
     * @deprecated use the constructor of {@link KeyRange}
     */
    @Deprecated
    @SuppressWarnings("InlineMeSuggester")
    public static KeyRange range(ByteString key, ByteString rangeEnd) {
        return new KeyRange(key, rangeEnd);
    }

    /** The header of an answer inside a transaction's answer: it has only the revision. */
    public static ResponseHeader header(long revision) {
        return ResponseHeader.newBuilder().setRevision(revision).build();
    }
}
