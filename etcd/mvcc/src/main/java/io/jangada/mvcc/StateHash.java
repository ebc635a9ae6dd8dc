// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import com.google.protobuf.ByteString;
import io.jangada.mvcc.backend.Cursor;
import io.jangada.mvcc.backend.Table;
import java.util.zip.CRC32C;

/**
 * A hash of everything that must be equal on all members after the same entry: the history as in
 * {@link HistoryHash}, the latest key-values that reads return, and the leases with their keys.
 *
 * <p>It leaves out tombstones and links between versions, because they depend on how many compacted
 * rows are already deleted. It also leaves out the owner's metadata.
 */
final class StateHash {
    private StateHash() {}

    /** The hash of the history in the upper 32 bits, and the hash of the rest in the lower 32. */
    static long of(Reads reads) {
        CRC32C crc = new CRC32C();
        try (Cursor rows = reads.reader().cursor(Table.CURRENT, ByteString.EMPTY,
                ByteString.EMPTY)) {
            for (; rows.isValid(); rows.next()) {
                Version version = reads.version(rows.value());
                if (version.isPut()) {
                    crc.update(rows.key().asReadOnlyByteBuffer());
                    crc.update(version.content().asReadOnlyByteBuffer());
                }
            }
        }
        addRows(reads, Table.LEASE, crc);
        addRows(reads, Table.LEASE_KEYS, crc);
        return HistoryHash.of(reads, 0).hash() << Integer.SIZE | crc.getValue();
    }

    private static void addRows(Reads reads, Table table, CRC32C crc) {
        try (Cursor rows = reads.reader().cursor(table, ByteString.EMPTY, ByteString.EMPTY)) {
            for (; rows.isValid(); rows.next()) {
                crc.update(rows.key().asReadOnlyByteBuffer());
                crc.update(rows.value().asReadOnlyByteBuffer());
            }
        }
    }
}
