// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.apply;

import io.jangada.api.etcd.ResponseHeader;
import io.jangada.api.mvcc.KeyValue;

/** Conversions between the store's values and the API's messages. */
public final class KvMessages {
    private KvMessages() {}

    /** The API's message for {@code kv}. */
    public static KeyValue message(io.jangada.mvcc.KeyValue kv) {
        return KeyValue.newBuilder().setKey(kv.key()).setCreateRevision(kv.createRevision())
                .setModRevision(kv.modRevision()).setVersion(kv.version()).setValue(kv.value())
                .setLease(kv.lease()).build();
    }

    /** The header of an answer inside a transaction's answer: it has only the revision. */
    public static ResponseHeader header(long revision) {
        return ResponseHeader.newBuilder().setRevision(revision).build();
    }
}
