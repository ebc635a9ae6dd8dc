// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.kv;

import com.google.protobuf.ByteString;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.mvcc.RangeSize;
import io.jangada.mvcc.ReadView;
import io.jangada.server.internal.apply.RangeReader;

/** The size of a range in the order of keys. It measures the same pages that {@link Pieces} reads later. For one thread at a time. */
final class Measurement {
    /** The limits of a step: a few milliseconds of work. */
    private static final int STEP_KEYS = 4_096;
    private static final int STEP_PAGES = 64;

    private final ReadView view;
    private final RangeRequest range;
    private final long keysMax;
    private long count;
    private long bytes;
    private long pageBytesMax;
    private ByteString last = ByteString.EMPTY;
    private boolean hasMore = true;

    Measurement(ReadView view, RangeRequest range) {
        this.view = view;
        this.range = range;
        this.keysMax = range.getLimit() > 0 ? range.getLimit() : Long.MAX_VALUE;
    }

    /** Measures some more pages, and returns whether that was all. */
    boolean step() {
        long before = count;
        for (int pages = 0; pages < STEP_PAGES && count - before < STEP_KEYS; pages++) {
            RangeSize page = RangeReader.measure(view,
                    count == 0 ? range : RangeReader.after(range, last), keysMax - count,
                    Pieces.PART_BYTES);
            count += page.count();
            bytes += page.bytes();
            pageBytesMax = Math.max(pageBytesMax, page.count() + page.bytes());
            last = page.last();
            hasMore = page.hasMore();
            if (!hasMore || count == keysMax) {
                return true;
            }
        }
        return false;
    }

    RangeRequest range() {
        return range;
    }

    long count() {
        return count;
    }

    /** The total length of the encoded key-values, each with its length before it. */
    long bytes() {
        return bytes;
    }

    long pageBytesMax() {
        return pageBytesMax;
    }

    ByteString last() {
        return last;
    }

    /** Whether the limit has left keys out. */
    boolean hasMore() {
        return hasMore;
    }
}
