// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import com.google.protobuf.ByteString;
import io.jangada.mvcc.backend.BackendReader;
import io.jangada.mvcc.backend.Cursor;
import io.jangada.mvcc.backend.Table;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Fills a page with the keys of a range at an older revision. It takes the latest rows in batches, for {@link NextChanges}. Used once. */
final class OlderScan {
    static final int BATCH_KEYS_MAX = 1_024;
    private static final int BATCH_BYTES_MAX = 256 << 10;

    private final Cursor rows;
    private final Lookback lookback;
    private final BackendReader reader;
    private final long revision;
    private final PageBuilder page;

    private record Latest(ByteString key, Version version) {}

    private OlderScan(Cursor rows, Lookback lookback, BackendReader reader, long revision,
            PageBuilder page) {
        this.rows = rows;
        this.lookback = lookback;
        this.reader = reader;
        this.revision = revision;
        this.page = page;
    }

    static void fill(PageBuilder page, BackendReader reader, KeyRange range, long revision) {
        try (Cursor rows = reader.cursor(Table.CURRENT, range.key(), range.end());
                Lookback lookback = new Lookback(reader, range)) {
            new OlderScan(rows, lookback, reader, revision, page).fill();
        }
    }

    private void fill() {
        while (rows.isValid() && page.wantsMore()) {
            add(nextBatch());
        }
        for (; rows.isValid() && !page.hasMore(); rows.next()) {
            leaveOut(rows.key(), Reads.link(rows));
        }
    }

    /** The rows that would fill the page, if the keys had their latest sizes at the revision. */
    private List<Latest> nextBatch() {
        List<Latest> batch = new ArrayList<>();
        long heldBytes = 0;
        long pageBytes = 0;
        for (; rows.isValid() && batch.size() < BATCH_KEYS_MAX && heldBytes < BATCH_BYTES_MAX
                && page.wantsMoreAfter(batch.size(), pageBytes); rows.next()) {
            Latest next = new Latest(rows.key(), Version.decode(rows.value()));
            batch.add(next);
            heldBytes += next.key.size() + next.version.content().size();
            pageBytes += page.wantsValues() ? next.version.keyValueBytes() : next.key.size();
        }
        return batch;
    }

    private void add(List<Latest> batch) {
        Map<ByteString, Link> nextChanges = NextChanges.of(reader, changedTwice(batch), revision);
        for (int i = 0; i < batch.size() && !page.hasMore(); i++) {
            Latest next = batch.get(i);
            Link later = nextChanges.isEmpty()
                    ? next.version.link()
                    : nextChanges.getOrDefault(next.key, next.version.link());
            if (page.wantsMore()) {
                lookback.present(next.key, next.version, lookback.find(next.key, later, revision))
                        .ifPresent(page::add);
            } else {
                leaveOut(next.key, later);
            }
        }
    }

    /** The keys whose latest row does not link to their version at the revision. */
    private Set<ByteString> changedTwice(List<Latest> batch) {
        Set<ByteString> keys = new HashSet<>();
        for (Latest next : batch) {
            if (next.version.link().previous().main() > revision) {
                keys.add(next.key);
            }
        }
        return keys;
    }

    private void leaveOut(ByteString key, Link later) {
        if (lookback.find(key, later, revision).isPut()) {
            page.leaveOut();
        }
    }
}
