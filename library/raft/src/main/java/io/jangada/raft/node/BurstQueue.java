// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft.node;

import static java.util.Objects.requireNonNull;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A queue that gives up a large array whenever it becomes empty. So a node that was busy once takes little memory while it is idle. For one
 * thread at a time.
 */
final class BurstQueue<T> {
    private static final int KEPT_MAX = 16;
    private static final @Nullable Object[] NONE = {};

    /** The items are in [first, end). */
    private @Nullable Object[] items = NONE;
    private int first;
    private int end;

    void add(T item) {
        if (end == items.length) {
            items = Arrays.copyOfRange(items, first, first + Math.max(2, 2 * size()));
            end -= first;
            first = 0;
        }
        items[end++] = item;
    }

    /** Moves all items to the end of {@code target}. */
    void moveTo(BurstQueue<T> target) {
        if (size() > KEPT_MAX && target.isEmpty()) {
            target.items = items;
            target.first = first;
            target.end = end;
            clear();
        }
        while (!isEmpty()) {
            target.add(remove());
        }
    }

    /** The oldest item. There must be one. */
    @SuppressWarnings("unchecked") // Only add stores items.
    T element() {
        return (T) requireNonNull(items[first]);
    }

    /** Removes the oldest item. There must be one. */
    T remove() {
        T oldest = element();
        items[first++] = null;
        if (isEmpty()) {
            items = items.length > KEPT_MAX ? NONE : items;
            first = 0;
            end = 0;
        }
        return oldest;
    }

    void clear() {
        items = NONE;
        first = 0;
        end = 0;
    }

    int size() {
        return end - first;
    }

    boolean isEmpty() {
        return first == end;
    }
}
