// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.toolclient.reader;

import com.google.protobuf.ByteString;
import java.util.Comparator;

/**
 * A key or a range of keys, as in the API.
 *
 * @param end the first key after the range; empty for a single key, {@link Side#ZERO} for no upper limit
 */
public record Range(ByteString key, ByteString end) {
    /** Whether {@code other} is in the range. */
    public boolean contains(ByteString other) {
        Comparator<ByteString> order = ByteString.unsignedLexicographicalComparator();
        return end.isEmpty()
                ? key.equals(other)
                : order.compare(key, other) <= 0
                        && (end.equals(Side.ZERO) || order.compare(other, end) < 0);
    }
}
