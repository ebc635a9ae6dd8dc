// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.apply;

import com.google.protobuf.ByteString;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RangeRequest.SortOrder;
import io.jangada.api.etcd.RangeRequest.SortTarget;
import io.jangada.mvcc.KeyValue;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * The key-values that answer a range request: those that pass its filters, sorted, and cut to its
 * limit. It sorts equal ones by key. Holds no other key-values. Belongs to one thread.
 */
final class Selection {
    private static final Comparator<KeyValue> BY_KEY = Comparator.comparing(KeyValue::key,
            ByteString.unsignedLexicographicalComparator());

    private final RangeRequest request;
    /** Null if the key-values already come in the right order. */
    private final @Nullable Comparator<KeyValue> order;
    /**
     * The selected key-values. If the request has an order and a limit, this is a priority queue
     * whose head is dropped first.
     */
    private final Collection<KeyValue> kept;
    private long bytes;
    private boolean hasMore;

    /** An empty selection for {@code request}. */
    Selection(RangeRequest request) {
        this.request = request;
        Comparator<KeyValue> sorted = RangeReader.needsSort(request) ? order(request) : null;
        this.order = sorted;
        this.kept = sorted != null && request.getLimit() > 0
                ? new PriorityQueue<>(sorted.reversed())
                : new ArrayList<>();
    }

    /** The order of {@code request}. It sorts equal key-values by key. */
    static Comparator<KeyValue> order(RangeRequest request) {
        Comparator<KeyValue> ascending = ascending(request.getSortTarget());
        return (request.getSortOrder() == SortOrder.DESCEND ? ascending.reversed() : ascending)
                .thenComparing(BY_KEY);
    }

    /** Adds {@code next} if it belongs to the answer. The caller reads the range by ascending key. */
    void add(KeyValue next) {
        boolean isFull = isFull();
        hasMore |= isFull && passes(request, next);
        if (!mayKeep(next)) {
            return;
        }
        kept.add(next);
        bytes += next.encodedBytes();
        if (isFull && kept instanceof Queue<KeyValue> queue) {
            bytes -= queue.remove().encodedBytes();
        }
    }

    /** Whether {@code next} may still belong to the answer, whatever its value is. Once this is false, it stays so. */
    boolean mayKeep(KeyValue next) {
        if (!passes(request, next)) {
            return false;
        }
        if (!isFull() || request.getSortTarget() == SortTarget.VALUE) {
            return true;
        }
        return order != null && kept instanceof Queue<KeyValue> queue
                && order.compare(next, queue.element()) < 0;
    }

    private boolean isFull() {
        return request.getLimit() > 0 && kept.size() == request.getLimit();
    }

    /** The estimated memory of the key-values, for an {@link Allowance}. */
    long heldBytes() {
        return Allowance.bytes(kept.size(), bytes);
    }

    /** Whether the limit left key-values out. */
    boolean hasMore() {
        return hasMore;
    }

    /** The key-values of the answer, in the order of the request. */
    List<KeyValue> keyValues() {
        return order == null ? List.copyOf(kept) : kept.stream().sorted(order).toList();
    }

    /** Whether {@code request} filters key-values by their revisions. */
    static boolean filters(RangeRequest request) {
        return request.getMinModRevision() != 0 || request.getMaxModRevision() != 0
                || request.getMinCreateRevision() != 0 || request.getMaxCreateRevision() != 0;
    }

    /** Whether {@code kv} passes the filters of {@code request}. */
    static boolean passes(RangeRequest request, KeyValue kv) {
        return within(kv.modRevision(), request.getMinModRevision(), request.getMaxModRevision())
                && within(kv.createRevision(), request.getMinCreateRevision(),
                        request.getMaxCreateRevision());
    }

    private static boolean within(long revision, long min, long max) {
        return (min == 0 || revision >= min) && (max == 0 || revision <= max);
    }

    private static Comparator<KeyValue> ascending(SortTarget target) {
        return switch (target) {
            case KEY, UNRECOGNIZED -> BY_KEY;
            case VERSION -> Comparator.comparingLong(KeyValue::version);
            case CREATE -> Comparator.comparingLong(KeyValue::createRevision);
            case MOD -> Comparator.comparingLong(KeyValue::modRevision);
            case VALUE -> Comparator.comparing(KeyValue::value,
                    ByteString.unsignedLexicographicalComparator());
        };
    }
}
