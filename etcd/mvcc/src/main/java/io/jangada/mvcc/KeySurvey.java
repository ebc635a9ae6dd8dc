// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import com.google.protobuf.ByteString;
import io.jangada.mvcc.KeyCounts.Section;
import io.jangada.mvcc.backend.BackendException;
import io.jangada.mvcc.backend.ByteOrder;
import io.jangada.mvcc.backend.Cursor;
import io.jangada.mvcc.backend.Table;
import java.util.ArrayList;
import java.util.List;

/**
 * Splits a section of the table of keys into shorter sections and counts their keys, while the
 * apply loop continues.
 *
 * <p>The apply loop creates the survey, and another thread {@linkplain #run reads} the section.
 * Meanwhile, the apply loop {@linkplain #follow records} changes to the section's keys. At the end,
 * it takes the {@link #result}.
 */
final class KeySurvey implements Runnable {
    /**
     * The maximum number of rows that one survey reads. It reads more only if the keys are too
     * similar to split the section.
     */
    static final int ROWS_MAX = 8_192;
    /**
     * The maximum number of recorded changes. If there are more, the survey's result is discarded.
     */
    static final int CHANGES_MAX = 20_000;
    /** The maximum length of a section's start key, which stays in memory. */
    private static final int START_BYTES_MAX = 256;

    private final ReadView base;
    private final ByteString from;
    private final ByteString to;
    private final int sectionRows;
    /**
     * The events that created or deleted keys since the survey began. Belongs to the apply loop.
     */
    private final List<Event> meanwhile = new ArrayList<>();
    /**
     * The new sections; empty if the survey has failed. The reading thread writes this before it
     * notifies the apply loop.
     */
    private List<Section> found = List.of();

    /**
     * Surveys the section of {@code counts} that needs it. The survey closes {@code base}, the
     * state to which the counts belong.
     */
    KeySurvey(ReadView base, KeyCounts counts) {
        this.base = base;
        this.from = counts.wantingFrom();
        this.to = counts.wantingTo();
        this.sectionRows = counts.sectionRows();
    }

    /** Records {@code changes}, which were committed after the survey began. */
    void follow(List<RevisionEvents> changes) {
        for (RevisionEvents change : changes) {
            for (Event event : change.events()) {
                if (KeyCounts.created(event) != 0 && meanwhile.size() <= CHANGES_MAX
                        && ByteOrder.isWithin(event.keyValue().key(), from, to)) {
                    meanwhile.add(event.withoutValues());
                }
            }
        }
    }

    @Override
    public void run() {
        try (base; Cursor rows = base.rows(Table.CURRENT, from, to)) {
            found = cut(rows);
        } catch (BackendException | CorruptStoreException _) {
            found = List.of();
        }
    }

    /** Releases the state, if the survey will not run. */
    void close() {
        base.close();
    }

    private List<Section> cut(Cursor rows) {
        List<Section> sections = new ArrayList<>();
        ByteString start = from;
        ByteString before = from;
        int keys = 0;
        int count = 0;
        for (int read = 0; rows.isValid(); rows.next()) {
            ByteString key = rows.key();
            int same = count < sectionRows ? START_BYTES_MAX : sameBytes(before, key);
            if (same < START_BYTES_MAX) {
                sections.add(new Section(start, keys, count));
                start = ByteString.copyFrom(key.substring(0, same + 1).asReadOnlyByteBuffer());
                keys = 0;
                count = 0;
                if (read >= ROWS_MAX) {
                    sections.add(Section.unknown(start));
                    return sections;
                }
            }
            keys += Version.isPut(rows.valueHead(Version.HEAD_BYTES_MAX)) ? 1 : 0;
            count++;
            read++;
            before = key;
        }
        sections.add(new Section(start, keys, count));
        return sections;
    }

    /**
     * The length of the prefix that {@code key} shares with the previous key. A prefix one byte
     * longer separates the two, so it can start a section.
     */
    private static int sameBytes(ByteString before, ByteString key) {
        int most = Math.min(before.size(), START_BYTES_MAX);
        int same = 0;
        while (same < most && before.byteAt(same) == key.byteAt(same)) {
            same++;
        }
        return same;
    }

    /**
     * Returns {@code counts} with the new sections, updated by the recorded changes. Returns
     * {@code counts} unchanged if the survey failed or saw too many changes.
     */
    KeyCounts result(KeyCounts counts) {
        return found.isEmpty() || meanwhile.size() > CHANGES_MAX
                ? counts
                : counts.with(found).after(meanwhile);
    }

    /** Whether the survey has failed. */
    boolean hasFailed() {
        return found.isEmpty();
    }
}
