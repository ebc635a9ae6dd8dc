// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import com.google.protobuf.ByteString;
import io.jangada.mvcc.backend.BackendReader;
import io.jangada.mvcc.backend.ByteOrder;
import io.jangada.mvcc.backend.Cursor;
import io.jangada.mvcc.backend.Table;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;

/**
 * The number of keys in one state of the store, for each section of the table of keys. To count a
 * range, this class adds up the sections that lie inside the range, and reads rows only in the two
 * sections at its ends. Immutable, except for the thread-safe {@link PartCounts} of such ends.
 *
 * <p>Initially, the count of a section is unknown, and its rows must be read. A {@link KeySurvey}
 * counts these sections, and splits those that have grown too long. Commits keep the counts exact,
 * because each event says whether it creates or deletes its key. {@link StoredCounts} keeps them
 * for the next start.
 *
 * <p>The number of sections is limited, so that a commit can afford to copy the counts.
 */
final class KeyCounts {
    /** The least number of rows in a new section. */
    static final int SECTION_ROWS = 64;
    /** A section is not split up to this number of rows, since each survey has a fixed cost too. */
    private static final int SHORT_ROWS = 1_024;
    static final int SECTIONS_MAX = 4_096;
    /**
     * A new section has at least this part of all rows. So sections may grow with the table, and new keys that are spread like the old ones
     * need hardly any surveys.
     */
    private static final int SECTIONS_WANTED = SECTIONS_MAX / 2;
    private static final int UNKNOWN_KEYS = -1;

    /** The whole table as one section that was never counted. */
    static final KeyCounts UNKNOWN = of(List.of(Section.unknown(ByteString.EMPTY)), SECTION_ROWS);

    /**
     * A part of the table that ends where the next section starts.
     *
     * @param start a lower bound of its keys
     * @param keys the number of existing keys; -1 if unknown
     * @param rows the number of rows for existing keys, and for deleted ones that are not
     *     compacted; it may be slightly too high
     * @param surveyedRows the number of rows at the last survey. It is higher than usual if the
     *     keys are too similar to split the section
     */
    record Section(ByteString start, int keys, int rows, int surveyedRows) {
        /** A section that a survey has just counted. */
        Section(ByteString start, int keys, int rows) {
            this(start, keys, rows, rows);
        }

        static Section unknown(ByteString start) {
            return new Section(start, UNKNOWN_KEYS, 0);
        }

        boolean isKnown() {
            return keys != UNKNOWN_KEYS;
        }
    }

    private final ByteString[] starts;
    private final int[] keys;
    private final int[] rows;
    private final int[] surveyedRows;
    /**
     * The number of rows in a new section. A section with twice as many is split again, unless it is short. This number never decreases, so
     * that joined sections stay joined.
     */
    private final int sectionRows;
    /** The position of a section that needs a survey; -1 if there is none. */
    private final int wanting;
    private final PartCounts partCounts = new PartCounts();

    private KeyCounts(ByteString[] starts, int[] keys, int[] rows, int[] surveyedRows,
            int sectionRows, int wanting) {
        this.starts = starts;
        this.keys = keys;
        this.rows = rows;
        this.surveyedRows = surveyedRows;
        this.sectionRows = sectionRows;
        this.wanting = wanting;
    }

    /** The counts of {@code sections}, which cover the table in ascending order. */
    static KeyCounts of(List<Section> sections, int sectionRowsBefore) {
        long wantedRows = sections.stream().mapToLong(Section::rows).sum() / SECTIONS_WANTED;
        int sectionRows = Math.max(sectionRowsBefore,
                (int) Math.min(wantedRows, Integer.MAX_VALUE));
        List<Section> fewer = sections;
        while (fewer.size() > SECTIONS_MAX) {
            fewer = joined(fewer, sectionRows);
            sectionRows *= fewer.size() > SECTIONS_MAX / 2 ? 2 : 1;
        }
        int count = fewer.size();
        ByteString[] starts = new ByteString[count];
        int[] keys = new int[count];
        int[] rows = new int[count];
        int[] surveyedRows = new int[count];
        int wanting = -1;
        for (int i = 0; i < count; i++) {
            Section section = fewer.get(i);
            starts[i] = section.start;
            keys[i] = section.keys;
            rows[i] = section.rows;
            surveyedRows[i] = section.surveyedRows;
            wanting = !section.isKnown()
                    || isLong(section.rows, section.surveyedRows, sectionRows) ? i : wanting;
        }
        return new KeyCounts(starts, keys, rows, surveyedRows, sectionRows, wanting);
    }

    /*
     * Whether a section needs to be split. If the last survey could not split it, it must first
     * double in size; otherwise surveys would repeat forever.
     */
    private static boolean isLong(int rows, int surveyedRows, int sectionRows) {
        return rows > SHORT_ROWS && rows > 2L * Math.max(surveyedRows, sectionRows);
    }

    /** Joins neighbouring sections that together have at most {@code rowsMax} rows. */
    private static List<Section> joined(List<Section> sections, int rowsMax) {
        List<Section> joined = new ArrayList<>();
        for (Section next : sections) {
            Section last = joined.isEmpty() ? next : joined.getLast();
            if (!joined.isEmpty() && last.isKnown() && next.isKnown()
                    && last.rows + next.rows <= rowsMax) {
                joined.set(joined.size() - 1, new Section(last.start, last.keys + next.keys,
                        last.rows + next.rows));
            } else {
                joined.add(next);
            }
        }
        return joined;
    }

    /** The number of all keys; empty if a section is not counted yet. */
    OptionalLong total() {
        long total = 0;
        for (int known : keys) {
            if (known == UNKNOWN_KEYS) {
                return OptionalLong.empty();
            }
            total += known;
        }
        return OptionalLong.of(total);
    }

    /** The number of rows in the sections that are counted. */
    long rows() {
        long total = 0;
        for (int known : rows) {
            total += known;
        }
        return total;
    }

    /** Whether a section needs a survey. */
    boolean wantsSurvey() {
        return wanting >= 0;
    }

    /** The start of the section that needs a survey. */
    ByteString wantingFrom() {
        return starts[wanting];
    }

    /** The end of the section that needs a survey; empty for the end of the table. */
    ByteString wantingTo() {
        return end(wanting);
    }

    /** The number of sections. */
    int sections() {
        return starts.length;
    }

    /** The number of rows in each section that a survey creates. */
    int sectionRows() {
        return sectionRows;
    }

    /** The counts after {@code events}. */
    KeyCounts after(List<Event> events) {
        Changed changed = new Changed(this);
        changed.add(events);
        return changed.counts();
    }

    /** The counts after {@code changes}. This copies the arrays only once. */
    KeyCounts afterAll(List<RevisionEvents> changes) {
        Changed changed = new Changed(this);
        for (int i = 0; i < changes.size(); i++) {
            changed.add(changes.get(i).events());
        }
        return changed.counts();
    }

    /**
     * 1 if {@code event} creates its key, -1 if it deletes it, 0 if the key existed before and
     * still does.
     */
    static int created(Event event) {
        return switch (event.type()) {
            case PUT -> event.keyValue().version() == 1 ? 1 : 0;
            case DELETE -> -1;
        };
    }

    /** The counts after the rows of the {@code deleted} keys were removed. */
    KeyCounts without(List<ByteString> deleted) {
        Changed changed = new Changed(this);
        deleted.forEach(key -> changed.add(key, 0, -1));
        return changed.counts();
    }

    /** Builds updated counts. It copies the arrays only when the first count changes. */
    private static final class Changed {
        private final KeyCounts before;
        private KeyCounts after;
        private int wanting;
        private int section;

        Changed(KeyCounts before) {
            this.before = before;
            this.after = before;
            this.wanting = before.wanting;
        }

        void add(List<Event> events) {
            for (int i = 0; i < events.size(); i++) {
                Event event = events.get(i);
                int created = created(event);
                if (created != 0) {
                    add(event.keyValue().key(), created, Math.max(0, created));
                }
            }
        }

        void add(ByteString key, int moreKeys, int moreRows) {
            section = before.isIn(key, section) ? section : before.section(key);
            if (before.keys[section] == UNKNOWN_KEYS) {
                return;
            }
            if (after == before) {
                after = new KeyCounts(before.starts, before.keys.clone(), before.rows.clone(),
                        before.surveyedRows, before.sectionRows, before.wanting);
            }
            after.keys[section] += moreKeys;
            after.rows[section] = Math.max(after.keys[section], after.rows[section] + moreRows);
            if (isLong(after.rows[section], before.surveyedRows[section], before.sectionRows)) {
                wanting = section;
            }
        }

        KeyCounts counts() {
            return wanting == after.wanting
                    ? after
                    : new KeyCounts(after.starts, after.keys, after.rows, after.surveyedRows,
                            after.sectionRows, wanting);
        }
    }

    /**
     * The counts after a section is split into {@code parts}. The first part starts where that
     * section did.
     */
    KeyCounts with(List<Section> parts) {
        int replaced = section(parts.getFirst().start);
        List<Section> sections = toSections();
        sections.remove(replaced);
        sections.addAll(replaced, parts);
        return of(sections, sectionRows);
    }

    /** A new list of all sections, in ascending order. */
    List<Section> toSections() {
        List<Section> sections = new ArrayList<>(starts.length);
        for (int i = 0; i < starts.length; i++) {
            sections.add(new Section(starts[i], keys[i], rows[i], surveyedRows[i]));
        }
        return sections;
    }

    /**
     * The number of keys in [from, to) of {@code state}, to which these counts belong. An empty
     * {@code to} means no upper bound.
     */
    long count(BackendReader state, ByteString from, ByteString to) {
        int first = section(from);
        int last = to.isEmpty() ? starts.length - 1 : section(to);
        long count = 0;
        for (int i = first; i <= last; i++) {
            boolean isWhole = (i > first || starts[i].equals(from))
                    && (i < last || to.isEmpty());
            ByteString start = i == first ? from : starts[i];
            ByteString end = i == last ? to : end(i);
            if (keys[i] == UNKNOWN_KEYS) {
                count += rowsOfKeys(state, start, end);
            } else {
                count += isWhole ? keys[i] : countPart(state, start, end);
            }
        }
        return count;
    }

    private long countPart(BackendReader state, ByteString from, ByteString to) {
        OptionalLong known = partCounts.find(from, to);
        if (known.isPresent()) {
            return known.getAsLong();
        }
        long count = rowsOfKeys(state, from, to);
        partCounts.remember(from, to, count);
        return count;
    }

    /** A lower bound of {@link #count} that reads no rows. */
    long knownKeys(ByteString from, ByteString to) {
        int end = to.isEmpty() ? starts.length : section(to);
        long known = 0;
        for (int i = section(from) + 1; i < end; i++) {
            known += Math.max(0, keys[i]);
        }
        return known;
    }

    private static long rowsOfKeys(BackendReader state, ByteString from, ByteString to) {
        if (!to.isEmpty() && from.equals(to)) {
            return 0;
        }
        long count = 0;
        try (Cursor rows = state.cursor(Table.CURRENT, from, to)) {
            for (; rows.isValid(); rows.next()) {
                count += Version.isPut(rows.valueHead(Version.HEAD_BYTES_MAX)) ? 1 : 0;
            }
        }
        return count;
    }

    /**
     * Moves {@code rows} from the row of a deleted key to the next row, and skips the sections that
     * have no keys.
     */
    void pass(Cursor rows) {
        int here = section(rows.key());
        int next = here;
        while (next < starts.length - 1 && keys[next] == 0) {
            next++;
        }
        if (next > here) {
            rows.seek(starts[next]);
        } else {
            rows.next();
        }
    }

    private int section(ByteString key) {
        int found = Arrays.binarySearch(starts, key, ByteOrder.UNSIGNED);
        return found >= 0 ? found : -found - 2;
    }

    private boolean isIn(ByteString key, int section) {
        return ByteOrder.isWithin(key, starts[section], end(section));
    }

    private ByteString end(int section) {
        return section + 1 < starts.length ? starts[section + 1] : ByteString.EMPTY;
    }
}
