// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.kv;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.mvcc.KeyRange;
import io.jangada.mvcc.KeyValue;
import io.jangada.mvcc.RangeOptions;
import io.jangada.mvcc.RangePage;
import io.jangada.mvcc.RangeResult;
import io.jangada.mvcc.ReadView;
import io.jangada.server.internal.apply.Allowance;
import io.jangada.server.internal.apply.RangeReader;
import io.jangada.server.internal.turns.ReaderTurn;
import io.jangada.server.internal.turns.ResponseMemory;
import java.util.ArrayList;
import java.util.List;

/**
 * A view that finds out from the data whether a read is short. It reads small pages. After too much work it continues as a long read, so each
 * read may throw {@code NoTurn}. Belongs to the thread that reads.
 */
final class MeteredView implements RangeReader.Source {
    private static final int SHORT_PAGE_BYTES = 96 << 10;
    private static final int LONG_PAGE_BYTES = 256 << 10;
    /** The objects of short key-values are much larger than their bytes. */
    private static final int PAGE_KEYS_MAX = 1_024;
    /** A short read may scan this much for a small response: the queue of a lock with some thousand clients. */
    private static final int SHORT_WORK_BYTES = 512 << 10;
    /** The work of a seek, of a row and of a count, as the bytes that take about as long to read. */
    private static final int SEEK_BYTES = 1 << 10;
    private static final int ROW_BYTES = 64;
    private static final int COUNT_BYTES = 32 << 10;
    /** A range at an older revision must step over the later changes. */
    private static final int SHORT_REVISIONS_MAX = 1_024;

    private final ReadView view;
    private final ReaderTurn reader;
    private long workBytes;
    private boolean isLarge;

    MeteredView(ReadView view, ReaderTurn reader) {
        this.view = view;
        this.reader = reader;
    }

    /** The view itself, which counts nothing. */
    ReadView unmetered() {
        return view;
    }

    /** Notes that the response holds {@code bytes} so far. A large response reads its further pages as a long read. */
    void holds(long bytes) {
        isLarge = bytes > ResponseMemory.FIRST_BYTES;
    }

    @Override
    public RangeResult range(KeyRange range, RangeOptions options) {
        admit(range.isSingle() ? 0 : options.revision());
        workBytes += range.isSingle() ? SEEK_BYTES : COUNT_BYTES;
        return view.range(range, options);
    }

    @Override
    public RangePage page(KeyRange range, RangeOptions options, long bytesMax) {
        admit(range.isSingle() ? 0 : options.revision());
        RangePage page = view.page(range, options.limitedTo(pageKeys(options.limit())),
                pageBytes(bytesMax));
        count(page);
        return page;
    }

    /** Like {@link RangeReader#page}, and charges {@code allowance}. It also ends early once it has taken {@code takenBytesMax}. */
    RangePage first(RangeRequest range, long bytesMax, Allowance allowance, long takenBytesMax) {
        List<KeyValue> found = new ArrayList<>();
        long keysMax = range.getLimit() > 0 ? range.getLimit() : Long.MAX_VALUE;
        long leftBytes = bytesMax;
        RangePage page;
        do {
            admit(range.getRevision());
            RangeRequest rest = found.isEmpty()
                    ? range
                    : RangeReader.after(range, found.getLast().key());
            page = RangeReader.page(view, rest, pageKeys(keysMax - found.size()),
                    pageBytes(leftBytes));
            long bytes = count(page);
            allowance.take(Allowance.bytes(page.keyValues().size(), bytes));
            leftBytes -= bytes;
            found.addAll(page.keyValues());
        } while (page.hasMore() && found.size() < keysMax && leftBytes > 0
                && allowance.takenBytes() < takenBytesMax);
        return new RangePage(found, page.hasMore());
    }

    private void admit(long revision) {
        if (isLarge || workBytes > SHORT_WORK_BYTES
                || (revision > 0 && view.revision() - revision > SHORT_REVISIONS_MAX)) {
            reader.becomeLong();
        }
    }

    private static long pageKeys(long limit) {
        return limit > 0 ? Math.min(limit, PAGE_KEYS_MAX) : PAGE_KEYS_MAX;
    }

    private long pageBytes(long bytesMax) {
        return Math.min(bytesMax, reader.isLong() ? LONG_PAGE_BYTES : SHORT_PAGE_BYTES);
    }

    /** Counts the work for {@code page}, and returns the size of its key-values. */
    @CanIgnoreReturnValue
    private long count(RangePage page) {
        long bytes = 0;
        for (KeyValue keyValue : page.keyValues()) {
            bytes += keyValue.encodedBytes();
        }
        workBytes += SEEK_BYTES + bytes + (long) ROW_BYTES * page.keyValues().size();
        return bytes;
    }
}
