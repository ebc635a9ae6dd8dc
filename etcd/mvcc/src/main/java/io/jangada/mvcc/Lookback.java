// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import com.google.protobuf.ByteString;
import io.jangada.mvcc.backend.BackendReader;
import io.jangada.mvcc.backend.ByteOrder;
import io.jangada.mvcc.backend.Cursor;
import io.jangada.mvcc.backend.Table;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the key-values of a revision R, which must not be before the compact revision.
 *
 * <p>A frequently changed key does not cost more than others. The search starts with the latest
 * change of the key:
 * <ol>
 * <li>If this change is at R or before, it is the result. So is its previous change, if only that is at R or before.
 * <li>Otherwise, the search starts at the key's first milestone after R, or at the latest change if
 * there is none. It follows the links to the first change at R or before. This is the result.
 * <li>There are fewer than {@value Link#MILESTONE_CHANGES} changes between two milestones of a
 * chain, so the search reads at most that number of rows. A milestone after R always belongs to the
 * latest chain, and its row exists: compaction deletes nothing after R, and chains only start again
 * after tombstones before R.
 * <li>The end of a chain, or a tombstone, means that the key did not exist. If a link names a put,
 * history must have it; otherwise the store is corrupt.
 * </ol> Belongs to one thread; close it before its reader.
 */
final class Lookback implements AutoCloseable {
    private final BackendReader reader;
    private final KeyRange range;
    /**
     * A cursor over the milestones from {@link #from} on. It is opened for the first key that has
     * milestones.
     */
    private @Nullable Cursor milestones;
    private ByteString from = ByteString.EMPTY;

    /** Searches for keys in {@code range}. Ascending order is cheapest. */
    Lookback(BackendReader reader, KeyRange range) {
        this.reader = reader;
        this.range = range;
    }

    /**
     * The last change of {@code key} at {@code revision} or before. {@link ChangeId#NONE} or a
     * tombstone means that the key did not exist.
     *
     * @param latest the latest change of the key, or its first change after {@code revision}
     * @throws CorruptStoreException if history lacks a change that a link names
     */
    ChangeId find(ByteString key, Link latest, long revision) {
        if (latest.id().main() <= revision) {
            return latest.id();
        }
        Link later = latest.changes() < Link.MILESTONE_CHANGES
                || latest.previous().main() <= revision
                        ? latest
                        : start(key, latest, revision);
        while (later.previous().main() > revision) {
            Link earlier = version(later.previous()).link();
            if (earlier.changes() != later.changes() - 1) {
                throw new CorruptStoreException(
                        "a key's history has a gap or is out of order: the " + earlier.id()
                                + " has sequence number " + earlier.changes()
                                + ", but the key's next write has sequence number "
                                + later.changes());
            }
            later = earlier;
        }
        return later.previous();
    }

    /** The key as {@code change} has left it. {@code latest} is the key's row in CURRENT. */
    Optional<Present> present(ByteString key, Version latest, ChangeId change) {
        if (!change.isPut()) {
            return Optional.empty();
        }
        Version put = change.equals(latest.link().id()) ? latest : version(change);
        return Optional.of(Present.of(key, put, reader));
    }

    private Link start(ByteString key, Link latest, long revision) {
        ByteString indexed = Rows.indexOf(key);
        Cursor rows = seek(Rows.milestone(indexed, revision + 1, 0));
        return rows.isValid() && Rows.indexedKey(rows.key()).equals(indexed)
                ? version(Rows.milestoneId(rows.key(), rows.value())).link()
                : latest;
    }

    /**
     * Moves the cursor to {@code row}. A new cursor opens right there, because many deleted rows
     * may come before it.
     */
    private Cursor seek(ByteString row) {
        Cursor open = milestones;
        if (open != null && ByteOrder.compare(row, from) >= 0) {
            open.seek(row);
            return open;
        }
        close();
        Cursor opened = reader.cursor(Table.INDEX, row, milestonesEnd());
        milestones = opened;
        from = row;
        return opened;
    }

    private ByteString milestonesEnd() {
        if (range.isSingle()) {
            return Rows.indexAfter(Rows.indexOf(range.key()));
        }
        ByteString end = range.end();
        return end.isEmpty() ? end : Rows.indexBound(end);
    }

    /**
     * Reads the change {@code id}.
     *
     * @throws CorruptStoreException if history does not have it
     */
    Version version(ChangeId id) {
        return version(reader, id);
    }

    /** Reads the change {@code id} from {@code reader}. */
    static Version version(BackendReader reader, ChangeId id) {
        return checked(id, reader.get(Table.HISTORY, id.row()));
    }

    /** Reads the changes {@code ids} from {@code reader} together. */
    static List<Version> versions(BackendReader reader, List<ChangeId> ids) {
        if (ids.size() == 1) {
            return List.of(version(reader, ids.getFirst()));
        }
        List<Optional<ByteString>> rows = reader.getAll(Table.HISTORY,
                ids.stream().map(ChangeId::row).toList());
        return IntStream.range(0, ids.size()).mapToObj(i -> checked(ids.get(i), rows.get(i)))
                .toList();
    }

    private static Version checked(ChangeId id, Optional<ByteString> row) {
        Version found = row.map(Version::decode).orElseThrow(
                () -> new CorruptStoreException(
                        "a revision of a key is missing from the database: " + id));
        if (!found.link().id().equals(id)) {
            throw new CorruptStoreException(
                    "a database record is corrupt: expected the " + id
                            + ", but found the " + found.link().id());
        }
        return found;
    }

    @Override
    public void close() {
        Cursor open = milestones;
        if (open != null) {
            milestones = null;
            open.close();
        }
    }
}
