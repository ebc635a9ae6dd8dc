// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import com.google.protobuf.ByteString;
import io.jangada.mvcc.backend.Cursor;
import io.jangada.mvcc.backend.Table;

/**
 * The hash by which members compare their histories (etcd: HashKV). As in etcd, it hashes the key-values, without their links.
 *
 * <p>It covers every change after the compact revision. It covers an older change only if that is
 * the newest of its key at the hashed revision. So the hash does not depend on how many compacted
 * rows are already deleted. If no key exists at the hashed revision, it covers the changes that
 * compaction keeps.
 */
final class HistoryHash {
    private static final ByteString BUCKET = ByteString.copyFromUtf8("key");

    private HistoryHash() {}

    static KvHash of(Reads reads, long asked) {
        if (asked < 0) { // The history up to a negative revision is empty.
            Checksum nothing = new Checksum();
            nothing.add(BUCKET);
            return new KvHash(nothing.value(), reads.compactRevision(), asked,
                    reads.revision());
        }
        return of(reads, reads.resolved(asked), reads.compactRevision());
    }

    /**
     * The hash as it was when history was only compacted up to {@code compactRevision}. Rows that
     * were compacted later must still exist.
     */
    static KvHash of(Reads reads, long revision, long compactRevision) {
        return of(reads, revision, compactRevision, ReplacedPuts.COUNT_MAX);
    }

    /** Reads the history in order. It looks up keys only if it finds more than {@code replacedCountMax} {@link ReplacedPuts}. */
    static KvHash of(Reads reads, long revision, long compactRevision, int replacedCountMax) {
        BumpRow bump = new BumpRow(reads.reader(), revision);
        long keptAt = revision >= 1
                && (bump.rest().isPresent() || reads.hasKeys(KeyRange.ALL, revision))
                        ? revision
                        : compactRevision;
        ReplacedPuts replaced = ReplacedPuts.find(reads, compactRevision, keptAt, replacedCountMax);
        Checksum crc = new Checksum();
        crc.add(BUCKET);
        try (Cursor rows = reads.reader().cursor(Table.HISTORY, ByteString.EMPTY,
                Rows.historyFrom(revision + 1));
                Lookback lookback = new Lookback(reads.reader(), KeyRange.ALL)) {
            for (; rows.isValid(); rows.next()) {
                Version version = Version.decode(rows.value());
                ChangeId id = version.link().id();
                if (id.main() > compactRevision || (id.isPut() && !replaced.contains(id)
                        && (!replaced.mayLack(id) || isNewest(version, keptAt, reads, lookback)))) {
                    bump.takeBefore(rows.key()).ifPresent(crc::add);
                    crc.add(rows.key());
                    crc.add(version.content());
                }
            }
        }
        bump.rest().ifPresent(crc::add);
        return new KvHash(crc.value(), compactRevision, revision, reads.revision());
    }

    private static boolean isNewest(Version version, long keptAt, Reads reads, Lookback lookback) {
        ByteString key = version.keyValue().key();
        return reads.currentRow(key)
                .map(latest -> lookback.find(key, latest.link(), keptAt)
                        .equals(version.link().id()))
                .orElse(false);
    }
}
