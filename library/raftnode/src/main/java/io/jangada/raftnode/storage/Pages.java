// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.storage;

import io.jangada.raft.model.Entry;
import io.jangada.raft.model.InvariantViolation;
import io.jangada.raft.storage.EntrySlices;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Committed entries that were read back from the disk, for the state machine or for a follower. Each reader takes its page from front to
 * end, and the page then leaves memory. One page is read at a time, in the order of the requests. Belongs to the node loop.
 */
public final class Pages {
    /** One for the state machine, and the others for followers. */
    static final int COUNT_MAX = 4;

    private final List<List<Entry>> loaded = new ArrayList<>();
    /** The first indexes of the pages to read. The first of them is being read. */
    private final List<Long> wanted = new ArrayList<>();
    private final BooleanSupplier mayRead;
    private LongConsumer reader = _ -> {};

    /** @param mayRead whether it is the group's turn to ask for pages */
    Pages(BooleanSupplier mayRead) {
        this.mayRead = mayRead;
    }

    /** Lets {@code value} begin to read each page, from the given index on. It must call {@link #loaded} in a later task. */
    public void readWith(LongConsumer value) {
        reader = value;
    }

    /** The size of the payloads in all pages. */
    public long bytes() {
        return loaded.stream().flatMap(List::stream).mapToLong(entry -> entry.data().size()).sum();
    }

    public boolean isReading() {
        return !wanted.isEmpty();
    }

    /** Whether a page has the entry at {@code index}. If not, asks for one. */
    boolean maybeLoad(long index) {
        if (page(index) != null) {
            return true;
        }
        if (!wanted.contains(index) && mayRead.getAsBoolean()) {
            wanted.add(index);
            if (wanted.size() == 1) {
                reader.accept(index);
            }
        }
        return false;
    }

    /** Ends the current read. {@code page} is empty if the log no longer has the entries. */
    public void loaded(List<Entry> page) {
        wanted.remove(0);
        if (!page.isEmpty()) {
            loaded.add(page);
        }
        if (loaded.size() > COUNT_MAX) {
            loaded.remove(0);
        }
        if (!wanted.isEmpty()) {
            reader.accept(wanted.getFirst());
        }
    }

    /** The entries in [from, to), as far as one page has them. {@link #maybeLoad} must have found the first one. */
    List<Entry> take(long from, long to, long bytesMax) {
        List<Entry> page = page(from);
        if (page == null) {
            throw new InvariantViolation(
                    "entry " + from + " was requested before it was read back from the WAL");
        }
        long first = page.getFirst().index();
        List<Entry> taken = EntrySlices.slice(page, (int) (from - first),
                (int) Math.min(page.size(), to - first), bytesMax);
        if (taken.getLast().index() == page.getLast().index()) {
            loaded.removeIf(one -> one.getFirst().index() == first);
        }
        return taken;
    }

    /** Drops the pages that end at {@code index} or before. */
    void dropTo(long index) {
        loaded.removeIf(page -> page.getLast().index() <= index);
    }

    private @Nullable List<Entry> page(long index) {
        for (List<Entry> page : loaded) {
            if (page.getFirst().index() <= index && index <= page.getLast().index()) {
                return page;
            }
        }
        return null;
    }
}
