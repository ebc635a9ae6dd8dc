// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import com.google.protobuf.ByteString;
import io.jangada.mvcc.backend.Backend;
import io.jangada.mvcc.backend.Batch;
import io.jangada.mvcc.backend.Cursor;
import io.jangada.mvcc.backend.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;

/**
 * Deletes the rows that a compaction at revision C has made obsolete, step by step. These are, for
 * each key, all versions up to C except the newest one. If the newest one is a tombstone before C,
 * it goes too, with the key's row in CURRENT (etcd keeps a tombstone at C). All milestones up to C
 * go as well.
 *
 * <p>The work is proportional to the number of changes, not to the size of the store. The compactor
 * reads the history from F, the last finished compaction, to C. For each change, it deletes the
 * version that the change's link names. It also deletes the change's milestone, if there is one,
 * and the change itself if it is a tombstone before C. These are exactly the obsolete rows:
 * <ol>
 * <li>A version up to C is obsolete if its key has a later one up to C. Usually, the link of that
 * later change names it. So it is deleted when the compactor reads the later change: in this
 * compaction, or in an earlier one if the later change is up to F.
 * <li>A link omits the previous version only if the chain has restarted, after a tombstone older
 * than the compact revision of that time. The compactor needs no link to find such a tombstone.
 * If it is before F, the compaction at F has deleted it. Otherwise this compaction reads it,
 * because the scan includes F itself.
 * <li>A read at C or later starts in CURRENT, or at a milestone after its revision. The only
 * version up to C that it may read is the newest, if that is a put, and the compactor never
 * deletes such a put. A link may name a deleted row. But then that row is obsolete for every
 * allowed read, or it is a tombstone, which is never read.
 * <li>The compactor deletes a tombstone from CURRENT only if it is still the latest change of its
 * key. A later put starts the chain again in any case ({@link Link#next}).
 * <li>Every step is one atomic batch that may be repeated, and that does not change the results of
 * reads. After a crash, the compactor starts at F again and reads the remaining rows. A change is
 * never deleted in an earlier batch than the version that its link names, and a tombstone is
 * deleted together with its row in CURRENT.
 * </ol> Belongs to the apply loop.
 */
final class Compactor {
    /**
     * A compaction that ends with this many keys deleted asks the backend to remove its deletion
     * marks. Skipping that many marks costs a reader about a millisecond.
     */
    private static final int KEYS_BEFORE_DROPPING = 2_000;
    /**
     * The threshold that applies while a compaction is still running, which may take a long time.
     */
    private static final int KEYS_BEFORE_DROPPING_MEANWHILE = 100_000;
    /**
     * A step ends once it has looked up this many bytes of obsolete versions, since values may be
     * large.
     */
    static final int LOOKED_UP_BYTES_MAX = 4 << 20;

    private final Backend backend;
    private final LatestCache cache;
    private final LiveBytes live;
    private final ReplacedBytes replaced = new ReplacedBytes();
    private ByteString position;
    /** The history bytes that the current step frees, and how many of them it had to look up. */
    private long freedBytes;
    private long lookedUpBytes;
    /** The keys whose rows in CURRENT the last step has deleted. */
    private List<ByteString> dropped = List.of();
    /**
     * The number of keys deleted from CURRENT since the backend last removed its deletion marks.
     */
    private int deletedKeys;
    private long target;
    /** Written by the apply loop, read by any thread. */
    private volatile long finishedRevision;
    /** The number of key versions deleted so far. Any thread may read it. */
    private final LongAdder deletedRows = new LongAdder();

    /**
     * Creates a compactor for {@code backend}.
     *
     * @param cache the cache to update after each step
     * @param live the usage to reduce by the bytes that each step frees
     * @param reads the current state of the backend
     */
    Compactor(Backend backend, LatestCache cache, LiveBytes live, Reads reads) {
        this.backend = backend;
        this.cache = cache;
        this.live = live;
        this.finishedRevision = finishedRevision(reads);
        this.target = finishedRevision;
        this.position = ByteString.EMPTY;
    }

    /** The {@link #finishedRevision()} that {@code state} has stored. */
    static long finishedRevision(Reads state) {
        return state.reader().get(Table.META, Rows.FINISHED_COMPACT_REVISION).map(Rows::number)
                .orElse(-1L);
    }

    /** The compact revision whose rows are all deleted; -1 if none. */
    long finishedRevision() {
        return finishedRevision;
    }

    /**
     * The record to which transactions add the size of the key-values that they overwrite or
     * delete.
     */
    ReplacedBytes replaced() {
        return replaced;
    }

    /** The deleted keys whose rows the last step has removed. */
    List<ByteString> dropped() {
        return dropped;
    }

    /** The number of key versions deleted so far. */
    long deletedRows() {
        return deletedRows.sum();
    }

    /**
     * Reads about {@code rowsMax} changes and deletes their obsolete rows. Returns whether there is
     * more to do.
     */
    boolean step(Reads reads, int rowsMax) {
        dropped = new ArrayList<>();
        if (target == finishedRevision) {
            if (reads.compactRevision() == finishedRevision) {
                return false;
            }
            target = reads.compactRevision();
            position = Rows.historyFrom(Math.max(0, finishedRevision));
        }
        Batch deletes = new Batch();
        boolean walkedAll = walk(reads, rowsMax, deletes);
        if (walkedAll) {
            deletes.put(Table.META, Rows.FINISHED_COMPACT_REVISION, Rows.number(target));
        }
        live.add(new Usage(-freedBytes, 0), deletes, reads.revision(),
                walkedAll ? target : finishedRevision);
        backend.write(deletes);
        cache.written(deletes);
        if (walkedAll) {
            finishedRevision = target;
        }
        if (deletedKeys >= (walkedAll ? KEYS_BEFORE_DROPPING : KEYS_BEFORE_DROPPING_MEANWHILE)) {
            deletedKeys = 0;
            backend.deletedMany();
        }
        return target != finishedRevision || reads.compactRevision() != finishedRevision;
    }

    /**
     * Collects the deletions of one step, and returns whether it reached the target. It never stops
     * inside a span of {@link ReplacedBytes}, so the live bytes are exact after each step.
     */
    private boolean walk(Reads reads, int rowsMax, Batch deletes) {
        freedBytes = 0;
        lookedUpBytes = 0;
        long spanEnd = 0;
        try (Cursor changes = reads.reader().scan(Table.HISTORY, position,
                Rows.historyFrom(target + 1))) {
            for (int walked = 0; changes.isValid(); changes.next(), walked++) {
                Link link = Version.link(changes.valueHead(Version.HEAD_BYTES_MAX));
                long revision = link.id().main();
                if (revision > spanEnd) {
                    if (walked >= rowsMax || lookedUpBytes >= LOOKED_UP_BYTES_MAX) {
                        break;
                    }
                    ReplacedBytes.Span span = replaced.take(revision, target, rowsMax);
                    if (span != null) {
                        spanEnd = span.lastRevision();
                        freedBytes += span.bytes();
                    }
                }
                walkOver(link, changes, reads, deletes);
                countPrevious(link.previous(), revision <= spanEnd, reads);
            }
            if (changes.isValid()) {
                position = changes.key();
            }
            return !changes.isValid();
        }
    }

    /*
     * Deletes the rows that one change makes obsolete. Values may be large, so this reads the whole
     * row only if it needs the key.
     */
    private void walkOver(Link link, Cursor changes, Reads reads, Batch deletes) {
        ChangeId change = link.id();
        if (!link.previous().isNone()) {
            deletes.delete(Table.HISTORY, link.previous().row());
            deletedRows.increment();
        }
        if (link.isMilestone()) {
            deletes.delete(Table.INDEX, Rows.milestone(Rows.indexOf(key(changes)),
                    change.main(), change.sub()));
        }
        if (isDropped(change)) {
            dropTombstone(change, key(changes), reads, deletes);
            freedBytes += Usage.changeBytes(link, changes.valueBytes());
        }
    }

    /** Whether this compaction deletes {@code change} when it reads it. */
    private boolean isDropped(ChangeId change) {
        return !change.isPut() && change.main() >= finishedRevision && change.main() < target;
    }

    /**
     * Adds the size of {@code previous} to the freed bytes, unless it is already counted: a span
     * includes the puts that it replaced, and {@link #walkOver} counts dropped tombstones. The row
     * is missing if the last compaction deleted it, or this one did before a restart.
     */
    private void countPrevious(ChangeId previous, boolean isInSpan, Reads reads) {
        if (previous.isNone() || isDropped(previous) || (isInSpan && previous.isPut())) {
            return;
        }
        int bytes = reads.reader().get(Table.HISTORY, previous.row())
                .map(row -> Usage.changeBytes(Version.link(row), row.size())).orElse(0);
        lookedUpBytes += bytes;
        freedBytes += bytes;
    }

    private static ByteString key(Cursor changes) {
        return Version.decode(changes.value()).keyValue().key();
    }

    private void dropTombstone(ChangeId change, ByteString key, Reads reads,
            Batch deletes) {
        deletes.delete(Table.HISTORY, change.row());
        deletedRows.increment();
        boolean isLatest = reads.currentRow(key)
                .map(latest -> latest.link().id().equals(change)).orElse(false);
        if (isLatest) {
            deletes.delete(Table.CURRENT, key);
            dropped.add(key);
            deletedKeys++;
        }
    }
}
