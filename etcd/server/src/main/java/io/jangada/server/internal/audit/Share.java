// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.audit;

import java.util.HashMap;
import java.util.Map;

/**
 * A part of the memory for waiting lines. Its first half is for anybody. Of the second half, one client may take only a quarter, so that a
 * flood leaves room for the other clients. The last line may exceed a limit, so no line is too long. The lock of its {@link LineWriter}
 * protects it.
 */
final class Share {
    private final long bytesMax;
    /** What each client has taken since the first half became full. */
    private final Map<Object, Long> beyondHalf = new HashMap<>();
    private long bytes;

    Share(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Takes the memory for a line of {@code client}, unless the line must be dropped. */
    boolean maybeTake(Object client, long lineBytes) {
        if (bytes >= bytesMax / 2) {
            if (bytes >= bytesMax || beyondHalf.getOrDefault(client, 0L) >= bytesMax / 8) {
                return false;
            }
            beyondHalf.merge(client, lineBytes, Long::sum);
        }
        bytes += lineBytes;
        return true;
    }

    /** Whether lines have taken so much that they should not wait for more lines. */
    boolean isFilling() {
        return bytes >= bytesMax / 8;
    }

    void release(long lineBytes) {
        bytes -= lineBytes;
        if (bytes < bytesMax / 2 && !beyondHalf.isEmpty()) {
            beyondHalf.clear();
        }
    }
}
