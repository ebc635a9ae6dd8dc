// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import io.jangada.mvcc.KeyCounts.Section;
import io.jangada.mvcc.backend.BackendException;
import io.jangada.mvcc.backend.Batch;
import io.jangada.mvcc.backend.Table;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Keeps the {@link KeyCounts} of a large store in a row of META, so that the store need not count
 * its keys again when it opens. Belongs to the apply loop.
 *
 * <p>The row has the counts at one revision, and the history has the changes since then. So the row
 * may be old: most batches do not renew it, and earlier program versions never do. If the history
 * since then is compacted or too long, the store counts its keys again.
 *
 * <p>The row consists of varints: the revision and the number of rows in a new section; then, for
 * each section, its start (length and bytes), keys, rows and surveyed rows.
 */
final class StoredCounts {
    /**
     * The store rewrites the row after this many bytes of batches. This also limits the history
     * that it reads when it opens.
     */
    static final int RENEWAL_BYTES = 4 << 20;
    /** A store with fewer sections needs no row, because a single survey counts all its keys. */
    static final int SECTIONS_MIN = KeySurvey.ROWS_MAX / KeyCounts.SECTION_ROWS;

    /** The size of the batches since the last renewal. The first batch renews the row. */
    private long unstoredBytes = RENEWAL_BYTES;

    /**
     * Adds the row to {@code batch} if a renewal is due.
     *
     * @param before the state before the batch
     * @param after the state after the batch
     */
    void maybeRenew(Batch batch, Reads before, Reads after) {
        unstoredBytes += batch.bytes();
        if (after.compactRevision() != before.compactRevision()) {
            // The compaction may delete the history that is needed to bring the row up to date.
            unstoredBytes = RENEWAL_BYTES;
        }
        KeyCounts counts = after.counts();
        if (unstoredBytes >= RENEWAL_BYTES && counts.sections() >= SECTIONS_MIN
                && counts.total().isPresent()) {
            batch.put(Table.META, Rows.KEY_COUNTS, encode(after.revision(), counts));
            unstoredBytes = 0;
        }
    }

    private static ByteString encode(long revision, KeyCounts counts) {
        ByteString.Output row = ByteString.newOutput();
        CodedOutputStream out = CodedOutputStream.newInstance(row);
        try {
            out.writeUInt64NoTag(revision);
            out.writeUInt32NoTag(counts.sectionRows());
            for (Section section : counts.toSections()) {
                out.writeBytesNoTag(section.start());
                out.writeUInt32NoTag(section.keys());
                out.writeUInt32NoTag(section.rows());
                out.writeUInt32NoTag(section.surveyedRows());
            }
            out.flush();
        } catch (IOException impossible) {
            throw new IllegalStateException(
                    "internal error: cannot encode the key statistics; please report this bug",
                    impossible);
        }
        return row.toByteString();
    }

    /** The counts of {@code state}; {@link KeyCounts#UNKNOWN} if it has no usable row. */
    static KeyCounts load(Reads state) {
        try {
            ByteString row = state.reader().get(Table.META, Rows.KEY_COUNTS)
                    .orElse(ByteString.EMPTY);
            return row.isEmpty() ? KeyCounts.UNKNOWN : upToDate(row.newCodedInput(), state);
        } catch (IOException | BackendException | CorruptStoreException _) {
            // The counts only save time. A caller that needs a damaged row gets the error.
            return KeyCounts.UNKNOWN;
        }
    }

    private static KeyCounts upToDate(CodedInputStream row, Reads state) throws IOException {
        long revision = row.readUInt64();
        if (revision < state.compactRevision()) {
            return KeyCounts.UNKNOWN;
        }
        HistorySlice since = HistorySlice.read(state, revision + 1,
                new HistoryLimits(Integer.MAX_VALUE, RENEWAL_BYTES));
        return since.nextRevision() == state.revision() + 1
                ? decodeCounts(row).afterAll(since.changes())
                : KeyCounts.UNKNOWN;
    }

    private static KeyCounts decodeCounts(CodedInputStream row) throws IOException {
        int sectionRows = row.readUInt32();
        List<Section> sections = new ArrayList<>();
        do {
            sections.add(new Section(row.readBytes(), row.readUInt32(), row.readUInt32(),
                    row.readUInt32()));
        } while (!row.isAtEnd());
        return KeyCounts.of(sections, sectionRows);
    }
}
