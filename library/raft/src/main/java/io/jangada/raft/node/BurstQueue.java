// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft.node;

import java.util.ArrayDeque;

/**
 * A queue that gives up a large array whenever it becomes empty. So a node that was busy once takes little memory while it is idle. For one
 * thread at a time.
 */
final class BurstQueue<T> {
    private static final int KEPT_MAX = 16;

    private ArrayDeque<T> items = new ArrayDeque<>(0);
    private boolean isLarge;

    void add(T item) {
        items.add(item);
        isLarge |= items.size() > KEPT_MAX;
    }

    /** Moves all items to the end of {@code target}. */
    void moveTo(BurstQueue<T> target) {
        if (isLarge && target.isEmpty()) {
            ArrayDeque<T> empty = target.items;
            target.items = items;
            target.isLarge = true;
            items = empty;
            isLarge = false;
        }
        while (!isEmpty()) {
            target.add(remove());
        }
    }

    /** The oldest item. There must be one. */
    T element() {
        return items.element();
    }

    /** Removes the oldest item. There must be one. */
    T remove() {
        T oldest = items.remove();
        if (isLarge && items.isEmpty()) {
            clear();
        }
        return oldest;
    }

    void clear() {
        items = new ArrayDeque<>(KEPT_MAX);
        isLarge = false;
    }

    int size() {
        return items.size();
    }

    boolean isEmpty() {
        return items.isEmpty();
    }
}
