// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import com.google.protobuf.ByteString;
import io.jangada.mvcc.backend.Cursor;
import io.jangada.mvcc.backend.Table;
import java.util.zip.CRC32C;

/**
 * The hash by which members compare their histories (etcd: HashKV).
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
            CRC32C nothing = new CRC32C();
            nothing.update(BUCKET.asReadOnlyByteBuffer());
            return new KvHash(nothing.getValue(), reads.compactRevision(), asked,
                    reads.revision());
        }
        return of(reads, reads.resolved(asked), reads.compactRevision());
    }

    /**
     * The hash as it was when history was only compacted up to {@code compactRevision}. Rows that
     * were compacted later must still exist.
     */
    static KvHash of(Reads reads, long revision, long compactRevision) {
        BumpRow bump = new BumpRow(reads.reader(), revision);
        long keptAt = revision >= 1 && (bump.rest().isPresent() || reads.hasKeys(revision))
                ? revision
                : compactRevision;
        CRC32C crc = new CRC32C();
        crc.update(BUCKET.asReadOnlyByteBuffer());
        try (Cursor rows = reads.reader().cursor(Table.HISTORY, ByteString.EMPTY,
                Rows.historyFrom(revision + 1));
                Lookback lookback = new Lookback(reads.reader(), KeyRange.ALL)) {
            for (; rows.isValid(); rows.next()) {
                Version version = Version.decode(rows.value());
                if (version.link().id().main() > compactRevision
                        || isKept(version, keptAt, reads, lookback)) {
                    ByteString position = rows.key();
                    bump.takeBefore(position).map(ByteString::asReadOnlyByteBuffer)
                            .ifPresent(crc::update);
                    crc.update(position.asReadOnlyByteBuffer());
                    crc.update(version.content().asReadOnlyByteBuffer());
                }
            }
        }
        bump.rest().map(ByteString::asReadOnlyByteBuffer).ifPresent(crc::update);
        return new KvHash(crc.getValue(), compactRevision, revision, reads.revision());
    }

    private static boolean isKept(Version version, long keptAt, Reads reads, Lookback lookback) {
        if (!version.isPut()) {
            return false;
        }
        ByteString key = version.keyValue().key();
        return reads.current(key)
                .map(latest -> lookback.find(key, latest.link(), keptAt)
                        .equals(version.link().id()))
                .orElse(false);
    }
}
