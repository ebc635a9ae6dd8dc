// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft.internal;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The methods of sequenced collections, which Java 17 lacks. The sets and maps must keep the order of insertion. A method that needs an
 * element throws if there is none.
 */
public final class Sequences {
    private Sequences() {}

    /** The first element. */
    public static <E> E firstOf(Collection<E> elements) {
        return elements.iterator().next();
    }

    /** The last element. */
    public static <E> E lastOf(List<E> elements) {
        return elements.get(elements.size() - 1);
    }

    /** A copy in reverse order. */
    public static <E> List<E> backwards(Collection<E> elements) {
        List<E> copy = new ArrayList<>(elements);
        Collections.reverse(copy);
        return Collections.unmodifiableList(copy);
    }

    /** Removes and returns the first element. */
    public static <E> E removeFirst(Collection<E> elements) {
        Iterator<E> iterator = elements.iterator();
        E first = iterator.next();
        iterator.remove();
        return first;
    }

    /** Removes and returns the last element. */
    public static <E> E removeLast(List<E> elements) {
        return elements.remove(elements.size() - 1);
    }

    /** Removes and returns the first entry. */
    public static <K, V> Map.Entry<K, V> removeFirstEntry(Map<K, V> map) {
        Map.Entry<K, V> first = Map.Entry.copyOf(firstOf(map.entrySet()));
        map.remove(first.getKey());
        return first;
    }

    /** Adds an element, or moves it to the end. */
    public static <E> void addLast(Set<E> elements, E element) {
        elements.remove(element);
        elements.add(element);
    }

    /** Puts an entry at the end, even if the map has the key. */
    public static <K, V> void putLast(Map<K, V> map, K key, V value) {
        map.remove(key);
        map.put(key, value);
    }
}
