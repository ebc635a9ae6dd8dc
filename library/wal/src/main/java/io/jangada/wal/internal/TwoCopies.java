// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal.internal;

import java.io.IOException;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;

/**
 * A small record that must not be lost, and so is stored twice. A write never touches the only copy that has the current record: it
 * replaces the other copy first. So a crash leaves the old record or the new one, even if one copy was damaged before. For one thread.
 *
 * <p>A {@link Layout} has the place and the format of the copies. Releases have stored two layouts, and must still be able to read them: two
 * slots in one file, and the server's two text files.
 *
 * @param <T> the record; two copies agree if their records are equal
 */
public final class TwoCopies<T> {
    private final Layout<T> layout;
    /** The copies that are known to have the record that was read or written last. */
    private final EnumSet<Copy> current = EnumSet.noneOf(Copy.class);

    /** One of the two copies. */
    public enum Copy {
        FIRST, SECOND
    }

    /** Where and how the copies are stored. */
    public interface Layout<T> {
        /** The record in {@code copy}; empty if that copy is missing or damaged. */
        Optional<T> read(Copy copy) throws IOException;

        /** Replaces {@code copy}, durably. A failure or a crash may damage this copy, but not the other one. */
        void write(Copy copy, T record) throws IOException;

        /** Whether {@code second} was written after {@code first}; false if the format does not tell. */
        boolean isNewer(T second, T first);
    }

    /** The copies in {@code layout}. If they may exist, {@link #read} them before the first write. */
    public TwoCopies(Layout<T> layout) {
        this.layout = layout;
    }

    /** The newest intact record; empty if neither copy has one. Changes no file. */
    public Optional<T> read() throws IOException {
        Optional<T> first = layout.read(Copy.FIRST);
        Optional<T> second = layout.read(Copy.SECOND);
        boolean takesSecond = first.isEmpty()
                || (second.isPresent() && layout.isNewer(second.get(), first.get()));
        Optional<T> newest = takesSecond ? second : first;
        current.clear();
        if (!takesSecond) {
            current.add(Copy.FIRST);
        }
        if (second.isPresent() && second.equals(newest)) {
            current.add(Copy.SECOND);
        }
        return newest;
    }

    /** Replaces both copies durably, one after the other. */
    public void write(T record) throws IOException {
        boolean sparesFirst = current.equals(EnumSet.of(Copy.FIRST));
        Copy earlier = sparesFirst ? Copy.SECOND : Copy.FIRST;
        Copy later = sparesFirst ? Copy.FIRST : Copy.SECOND;
        replace(earlier, record);
        replace(later, record);
    }

    /** The copies that the last read found missing, damaged or older, or that a failed write may have damaged. */
    public Set<Copy> outdated() {
        return EnumSet.complementOf(current);
    }

    /** Replaces one copy. To mend an {@link #outdated} copy, pass the record that {@link #read} has returned. */
    public void replace(Copy copy, T record) throws IOException {
        current.remove(copy);
        layout.write(copy, record);
        current.add(copy);
    }
}
