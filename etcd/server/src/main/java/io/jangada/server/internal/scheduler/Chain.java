// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.scheduler;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An intrusive linked list: a set in the order of insertion that needs no hash and no allocation. Each request passes through several. An
 * element only ever belongs to one chain. The scheduler's lock guards it.
 */
final class Chain<T extends Chain.Link<T>> {
    private @Nullable T first;
    private @Nullable T last;

    /** The fields that the chain keeps in each element. */
    abstract static class Link<T> {
        @Nullable
        T previous;
        @Nullable
        T next;
        boolean isLinked;
    }

    /** Appends {@code element}, unless the chain has it. */
    void add(T element) {
        if (element.isLinked) {
            return;
        }
        element.isLinked = true;
        element.previous = last;
        if (last == null) {
            first = element;
        } else {
            last.next = element;
        }
        last = element;
    }

    /** Returns whether the chain had {@code element}. */
    @CanIgnoreReturnValue
    boolean remove(T element) {
        if (!element.isLinked) {
            return false;
        }
        if (element.previous == null) {
            first = element.next;
        } else {
            element.previous.next = element.next;
        }
        if (element.next == null) {
            last = element.previous;
        } else {
            element.next.previous = element.previous;
        }
        element.previous = null;
        element.next = null;
        element.isLinked = false;
        return true;
    }

    boolean contains(T element) {
        return element.isLinked;
    }

    boolean isEmpty() {
        return first == null;
    }

    /** A copy, with the oldest element first. */
    List<T> toList() {
        List<T> all = new ArrayList<>();
        for (T element = first; element != null; element = element.next) {
            all.add(element);
        }
        return all;
    }
}
