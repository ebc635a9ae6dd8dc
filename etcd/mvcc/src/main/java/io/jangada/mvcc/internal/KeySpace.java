// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc.internal;

import com.google.protobuf.ByteString;

/**
 * The live bytes of one key, with all its versions. Immutable.
 *
 * @param currentBytes the part of the latest version; 0 if the key is deleted
 * @param compactableBytes the part that a compaction at the latest revision would free
 * @param versionCount includes deletions
 */
public record KeySpace(ByteString key, long bytes, long currentBytes, long compactableBytes,
        long versionCount) {
    /** Whether only the history has the key. */
    public boolean isDeleted() {
        return currentBytes == 0;
    }
}
