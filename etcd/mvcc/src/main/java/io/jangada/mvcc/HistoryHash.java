// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import com.google.protobuf.ByteString;
import io.jangada.mvcc.backend.Cursor;
import io.jangada.mvcc.backend.Table;
import java.util.function.Predicate;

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

    /**
     * Reads the changes after the compact revision first, because their links tell which older ones count. So one pass is enough. It looks
     * up keys only if it finds more than {@code replacedCountMax} {@link ReplacedPuts}.
     */
    static KvHash of(Reads reads, long revision, long compactRevision, int replacedCountMax) {
        BumpRow bump = new BumpRow(reads.reader(), revision);
        long keptAt = revision >= 1
                && (bump.rest().isPresent() || reads.hasKeys(KeyRange.ALL, revision))
                        ? revision
                        : compactRevision;
        long compacted = Math.max(0, Math.min(compactRevision, revision));
        BumpRow compactedBump = bump.takeUpTo(compacted);
        ReplacedPuts replaced = new ReplacedPuts(compacted, keptAt, replacedCountMax);
        Checksum recent = checksum(reads, compacted + 1, revision, bump, change -> {
            replaced.add(change.link());
            return true;
        });
        replaced.finish(reads);
        Checksum crc = new Checksum();
        crc.add(BUCKET);
        try (Lookback lookback = new Lookback(reads.reader(), KeyRange.ALL)) {
            crc.add(checksum(reads, 0, compacted, compactedBump, change -> {
                ChangeId id = change.link().id();
                return id.isPut() && !replaced.contains(id)
                        && (!replaced.mayLack(id) || isNewest(change, keptAt, reads, lookback));
            }));
        }
        crc.add(recent);
        return new KvHash(crc.value(), compactRevision, revision, reads.revision());
    }

    private static Checksum checksum(Reads reads, long firstRevision, long lastRevision,
            BumpRow bump, Predicate<Version> isCovered) {
        Checksum crc = new Checksum();
        try (Cursor rows = reads.reader().scan(Table.HISTORY, Rows.historyFrom(firstRevision),
                Rows.historyFrom(lastRevision + 1))) {
            for (; rows.isValid(); rows.next()) {
                Version change = Version.decode(rows.borrowedValue());
                if (isCovered.test(change)) {
                    bump.takeBefore(rows.key()).ifPresent(crc::add);
                    crc.add(rows.key());
                    crc.add(change.content());
                }
            }
        }
        bump.rest().ifPresent(crc::add);
        return crc;
    }

    private static boolean isNewest(Version version, long keptAt, Reads reads, Lookback lookback) {
        ByteString key = version.keyValue().key();
        return reads.currentRow(key)
                .map(latest -> lookback.find(key, latest.link(), keptAt)
                        .equals(version.link().id()))
                .orElse(false);
    }
}
