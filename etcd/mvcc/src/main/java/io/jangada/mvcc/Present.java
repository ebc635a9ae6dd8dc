// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import com.google.protobuf.ByteString;
import io.jangada.mvcc.backend.BackendReader;

/**
 * An existing key with its put. Immutable.
 *
 * @param keyValue lacks its value unless it {@link #isWhole}
 * @param wholeBytes the size of the encoded key-value with its value
 */
record Present(Link link, KeyValue keyValue, int wholeBytes) {
    /** Decodes {@code put}, a row of {@code key}. It reads HISTORY only for a short row without numbers. */
    static Present of(ByteString key, Version put, BackendReader reader) {
        KeyValue keyValue = put.isInHistory()
                ? put.withoutValue(key)
                        .orElseGet(() -> Lookback.version(reader, put.link().id()).keyValue())
                : put.keyValue();
        return new Present(put.link(), keyValue, put.keyValueBytes());
    }

    boolean isWhole() {
        return !keyValue.value().isEmpty() || keyValue.encodedBytes() == wholeBytes;
    }

    /** This put with its value. */
    Present whole(BackendReader reader) {
        return isWhole()
                ? this
                : new Present(link, Lookback.version(reader, link.id()).keyValue(), wholeBytes);
    }
}
