// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft.model.internal;

import static java.util.Objects.requireNonNull;

import java.util.AbstractList;
import java.util.List;
import java.util.Objects;
import java.util.RandomAccess;
import java.util.function.IntFunction;

/**
 * An immutable list without nulls, for entries on their way through a member. It fills one array,
 * where {@link List#copyOf} fills two. Thread-safe: immutable.
 *
 * @param <E> the elements
 */
public final class FrozenList<E> extends AbstractList<E> implements RandomAccess {
    private static final FrozenList<?> EMPTY = new FrozenList<>(new Object[0]);

    private final Object[] elements;

    private FrozenList(Object[] elements) {
        this.elements = elements;
    }

    /** The elements of {@code source}, which is not copied if it is frozen already. */
    public static <E> List<E> copyOf(List<E> source) {
        if (source instanceof FrozenList) {
            return source;
        }
        return source instanceof RandomAccess
                ? copyOf(source, 0, source.size())
                : copyOf(List.copyOf(source), 0, source.size());
    }

    /**
     * The elements in [from, to) of {@code source}, which should have random access.
     *
     * @throws IndexOutOfBoundsException if the range is not within [0, size]
     */
    public static <E> List<E> copyOf(List<E> source, int from, int to) {
        Objects.checkFromToIndex(from, to, source.size());
        if (from == to) {
            return empty();
        }
        Object[] elements = new Object[to - from];
        for (int i = 0; i < elements.length; i++) {
            elements[i] = requireNonNull(source.get(from + i));
        }
        return new FrozenList<>(elements);
    }

    /** The {@code count} elements that {@code maker} returns for the positions from 0 on. */
    public static <E> List<E> of(int count, IntFunction<E> maker) {
        Object[] elements = new Object[count];
        for (int i = 0; i < count; i++) {
            elements[i] = requireNonNull(maker.apply(i));
        }
        return new FrozenList<>(elements);
    }

    @SuppressWarnings("unchecked") // It has no element of any type.
    private static <E> List<E> empty() {
        return (List<E>) EMPTY;
    }

    @Override
    @SuppressWarnings("unchecked") // The factories store only elements of this type.
    public E get(int position) {
        return (E) elements[position];
    }

    @Override
    public int size() {
        return elements.length;
    }
}
