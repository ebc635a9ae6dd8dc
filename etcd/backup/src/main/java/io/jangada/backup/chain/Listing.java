// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.chain;

import io.jangada.backup.destination.Destination;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;

/**
 * Lists the files of one chain. A store returns one page for each request, and a week can have over a hundred pages. The files are numbered,
 * so this guesses where the next pages begin, and requests them in parallel. It uses a page only if no file can lie before it unseen.
 */
final class Listing {
    private static final int PAGES_AHEAD_MAX = 16;

    private final Destination destination;
    private final long chain;
    private final String folder;
    private final Map<FileName, Long> sizes = new HashMap<>();
    /** All files up to this name are listed. */
    private String reached;
    private boolean isComplete;

    private Listing(Destination destination, long chain, long first) {
        this.destination = destination;
        this.chain = chain;
        folder = FileName.folder(chain);
        reached = FileName.prefix(first);
    }

    /** The sizes of the chain's files, from the number {@code first} on. */
    static Map<FileName, Long> of(Destination destination, long chain, long first)
            throws IOException {
        Listing listing = new Listing(destination, chain, first);
        listing.addPages(List.of(listing.reached));
        // The pages overlap a little, because some have more snapshots than the first.
        long stride = Math.max(1,
                listing.sizes.keySet().stream().mapToLong(FileName::number).distinct().count() * 19
                        / 20);
        for (int count = 1; !listing.isComplete; count = Math.min(PAGES_AHEAD_MAX, 2 * count)) {
            listing.addPages(listing.nextStarts(count, stride));
        }
        return listing.sizes;
    }

    private List<String> nextStarts(int count, long stride) {
        List<String> starts = new ArrayList<>(List.of(reached));
        FileName.parse(chain, reached).ifPresent(last -> LongStream.range(1, count)
                .forEach(page -> starts.add(FileName.prefix(last.number() + page * stride))));
        return starts;
    }

    private void addPages(List<String> starts) throws IOException {
        String before = reached;
        try (var pages = new ReadAhead<String, Destination.Page>(starts, _ -> 0,
                start -> destination.page(folder, start))) {
            while (!isComplete && pages.hasNext() && pages.nextItem().compareTo(reached) <= 0) {
                add(pages.next());
            }
        }
        if (!isComplete && reached.equals(before)) {
            // A store may return an empty page. Only its own continuation token leads on from there.
            add(new Destination.Page(destination.files(folder, reached), true));
        }
    }

    private void add(Destination.Page page) {
        page.sizes().forEach((name, bytes) -> {
            FileName.parse(chain, name).ifPresent(file -> sizes.put(file, bytes));
            reached = name.compareTo(reached) > 0 ? name : reached;
        });
        isComplete = page.isLast();
    }
}
