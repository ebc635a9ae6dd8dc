// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import com.google.protobuf.ByteString;
import java.io.IOException;

/**
 * Receives the changes of a store, the oldest first. If it throws, the reading stops, and the
 * caller gets the exception.
 */
@FunctionalInterface
public interface HistoryVisitor {
    /**
     * Receives a change from history.
     *
     * @param revision the position of the change in etcd's format: big-endian main, '_',
     *     big-endian sub, and 't' for a tombstone
     * @param keyValue the encoded {@link KeyValue}; for a tombstone, it only has the key. It is empty for
     *     the row that {@code --bump-revision} has left in an imported etcd
     */
    void change(ByteString revision, ByteString keyValue) throws IOException;
}
