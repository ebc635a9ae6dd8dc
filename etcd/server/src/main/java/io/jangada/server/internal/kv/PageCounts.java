// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.kv;

import com.google.protobuf.ByteString;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.mvcc.ReadView;
import io.jangada.server.internal.apply.RangeReader;
import io.jangada.server.internal.apply.StoredStandby;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The number of keys in ranges that clients read page by page. Each answer has the number of keys in the rest of the range. It is counted
 * for the first page and remembered for the next ones, and for repeats of the same page, since the data of a revision does not change.
 * Thread-safe.
 */
final class PageCounts {
    /** The number of ranges to remember. The one that was not used for the longest time is forgotten, and counted again if needed. */
    static final int RANGES_MAX = 1_024;
    /** Ranges whose first key and end are longer in total are not remembered. */
    private static final int KEY_BYTES_MAX = 4 << 10;

    private final Map<Rest, Long> counts = new LinkedHashMap<>(16, 0.75F, true) {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<Rest, Long> eldest) {
            return size() > RANGES_MAX;
        }
    };

    /** The rest of a range after a page. */
    private record Rest(long revision, ByteString key, ByteString end) {}

    /**
     * The number of keys in the range of {@code request}, regardless of its limit. {@code view} must still have its revision.
     *
     * @param returned the number of keys in the page that is the answer
     * @param last the last key of that page
     */
    long count(ReadView view, RangeRequest request, long returned, ByteString last) {
        long revision = request.getRevision() > 0 ? request.getRevision() : view.revision();
        Rest rest = new Rest(revision, next(last), request.getRangeEnd());
        Long following = find(rest);
        if (following != null) {
            return returned + following;
        }
        Long known = find(new Rest(revision, request.getKey(), request.getRangeEnd()));
        long count = known == null
                ? returned + RangeReader.count(view, RangeReader.after(request, last))
                : known;
        if (last.size() + request.getRangeEnd().size() < KEY_BYTES_MAX
                && !StoredStandby.isFilling(view)) {
            remember(rest, count - returned);
        }
        return count;
    }

    /* Copies the key: the original may be a slice of a whole row, and keep the value in memory. */
    private static ByteString next(ByteString key) {
        byte[] next = new byte[key.size() + 1];
        key.copyTo(next, 0);
        return ByteString.copyFrom(next);
    }

    private synchronized @Nullable Long find(Rest rest) {
        return counts.get(rest);
    }

    private synchronized void remember(Rest rest, long count) {
        counts.put(rest, count);
    }
}
