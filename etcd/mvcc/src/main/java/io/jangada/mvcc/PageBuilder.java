// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import io.jangada.mvcc.RangeOptions.Content;
import io.jangada.mvcc.backend.BackendReader;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/** Collects the keys of a page. Their rows tell the page's size, so it reads the long values last, and all together. Used once. */
final class PageBuilder {
    private final RangeOptions options;
    private final long bytesMax;
    private final List<Present> found = new ArrayList<>();
    private long bytes;
    private boolean hasMore;

    PageBuilder(RangeOptions options, long bytesMax) {
        this.options = options;
        this.bytesMax = bytesMax;
    }

    boolean wantsMore() {
        return wantsMoreAfter(0, 0);
    }

    /** Whether the page would still have room after further keys of this number and size. */
    boolean wantsMoreAfter(int keyCount, long keyValueBytes) {
        return options.content() != Content.COUNT && bytes + keyValueBytes < bytesMax
                && (options.limit() <= 0 || found.size() + keyCount < options.limit());
    }

    boolean wantsValues() {
        return options.content() == Content.KEYS_AND_VALUES;
    }

    /** Whether the range has more keys than were collected. */
    boolean hasMore() {
        return hasMore;
    }

    /** Notes that the range has a key beyond the page. */
    void leaveOut() {
        hasMore = true;
    }

    void add(Present next) {
        if (!wantsMore()) {
            leaveOut();
            return;
        }
        Present kept = options.content() == Content.KEYS ? keyOnly(next) : next;
        bytes += kept.wholeBytes();
        found.add(kept);
    }

    private static Present keyOnly(Present present) {
        KeyValue key = present.keyValue().keyOnly();
        return new Present(present.link(), key, key.encodedBytes());
    }

    /** The size of {@link #page}. Reads nothing. */
    RangeSize size() {
        long prefixBytes = 0;
        for (Present one : found) {
            prefixBytes += CodedOutputStream.computeUInt32SizeNoTag(one.wholeBytes());
        }
        return new RangeSize(found.size(), prefixBytes + bytes,
                found.isEmpty() ? ByteString.EMPTY : found.getLast().keyValue().key(),
                hasMore);
    }

    RangePage page(BackendReader reader) {
        List<ChangeId> unread = new ArrayList<>();
        for (Present one : found) {
            if (lacksValue(one)) {
                unread.add(one.link().id());
            }
        }
        Iterator<Version> read = (unread.isEmpty()
                ? List.<Version>of()
                : Lookback.versions(reader, unread)).iterator();
        List<KeyValue> keyValues = new ArrayList<>(found.size());
        for (Present one : found) {
            keyValues.add(lacksValue(one) ? read.next().keyValue() : one.keyValue());
        }
        return new RangePage(keyValues, hasMore);
    }

    private boolean lacksValue(Present one) {
        return wantsValues() && !one.isWhole() && options.needsValue().test(one.keyValue());
    }
}
