// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.apply;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RangeRequest.SortTarget;
import io.jangada.mvcc.KeyValue;
import io.jangada.mvcc.RangePage;
import io.jangada.mvcc.ReadView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntConsumer;

/**
 * The keys of a sorted or filtered answer whose key-values are too large to hold in memory. The
 * sender of the answer reads the values again, key by key. Immutable.
 *
 * @param keys in the order of the request
 * @param bytes the total length of the encoded key-values, each with its length before it as a varint
 * @param hasMore whether the limit left keys out
 * @param count the number of keys in the whole range
 */
public record Listing(List<ByteString> keys, long bytes, boolean hasMore, long count) {

    /** The estimated memory for a key during the sort, besides its bytes. */
    private static final int KEY_OVERHEAD_BYTES = 200;
    private static final int PAGE_BYTES = 128 << 10;

    public Listing {
        keys = List.copyOf(keys);
    }

    /** A key-value without its value, which the sort does not need, and the length of the whole encoding. */
    private record Entry(KeyValue keyValue, int bytes) {}

    /** Whether keys and revisions suffice to sort and filter the answer to {@code request}: an order by value needs all values. */
    public static boolean isPossible(RangeRequest request) {
        return request.getSortTarget() != SortTarget.VALUE
                && (RangeReader.selects(request) || request.getLimit() == 0);
    }

    /**
     * Reads the whole range, page by page.
     *
     * @param allowance limits the memory for the keys
     * @param sizes gets the encoded length of each listed key-value
     * @throws RequestRejected if the keys exceed the allowance, or the revision is compacted or in the future
     */
    public static Listing of(ReadView view, RangeRequest request, Allowance allowance,
            IntConsumer sizes) {
        List<Entry> entries = new ArrayList<>();
        long count = 0;
        long heldBytes = 0;
        RangeRequest rest = request;
        RangePage page;
        do {
            page = RangeReader.page(view, rest, 0, PAGE_BYTES);
            count += page.keyValues().size();
            for (KeyValue next : page.keyValues()) {
                if (Selection.passes(request, next)) {
                    heldBytes += KEY_OVERHEAD_BYTES + next.key().size();
                    entries.add(entry(request.getKeysOnly() ? next.keyOnly() : next));
                }
            }
            if (request.getLimit() > 0 && entries.size() / 2 > request.getLimit()) {
                sort(request, entries);
                entries.subList((int) request.getLimit() + 1, entries.size()).clear(); // One more shows that keys are left out.
                heldBytes = entries.stream()
                        .mapToLong(kept -> KEY_OVERHEAD_BYTES + kept.keyValue().key().size()).sum();
            }
            allowance.require(heldBytes);
            rest = page.hasMore()
                    ? RangeReader.after(rest, page.keyValues().getLast().key())
                    : rest;
        } while (page.hasMore());
        allowance.take(heldBytes);
        sort(request, entries);
        boolean hasMore = request.getLimit() > 0 && entries.size() > request.getLimit();
        List<Entry> returned = hasMore ? entries.subList(0, (int) request.getLimit()) : entries;
        returned.forEach(entry -> sizes.accept(entry.bytes()));
        return new Listing(returned.stream().map(entry -> entry.keyValue().key()).toList(),
                returned.stream().mapToLong(Entry::bytes).sum(), hasMore, count);
    }

    private static void sort(RangeRequest request, List<Entry> entries) {
        if (RangeReader.needsSort(request)) {
            entries.sort(Comparator.comparing(Entry::keyValue, Selection.order(request)));
        }
    }

    private static Entry entry(KeyValue returned) {
        byte[] key = returned.key().toByteArray(); // A copy: the page's key may be a slice of the whole row, and keep the value in memory.
        int bytes = returned.encodedBytes();
        return new Entry(
                new KeyValue(UnsafeByteOperations.unsafeWrap(key), returned.createRevision(),
                        returned.modRevision(), returned.version(), ByteString.EMPTY, 0),
                CodedOutputStream.computeUInt32SizeNoTag(bytes) + bytes);
    }
}
