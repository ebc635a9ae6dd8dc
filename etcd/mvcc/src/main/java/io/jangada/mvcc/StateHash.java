// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import com.google.protobuf.ByteString;
import io.jangada.mvcc.backend.Cursor;
import io.jangada.mvcc.backend.Table;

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
        Checksum crc = new Checksum();
        try (Cursor rows = reads.reader().scan(Table.CURRENT, ByteString.EMPTY,
                ByteString.EMPTY)) {
            for (; rows.isValid(); rows.next()) {
                ByteString row = rows.value();
                if (Version.isPut(row)) {
                    crc.add(rows.key());
                    addKeyValue(reads, row, crc);
                }
            }
        }
        addRows(reads, Table.LEASE, crc);
        addRows(reads, Table.LEASE_KEYS, crc);
        return HistoryHash.of(reads, 0).hash() << Integer.SIZE | crc.value();
    }

    /* The order of keys is random in HISTORY. A short row has its key-value's CRC, and the hash of the history covers the stored value. */
    private static void addKeyValue(Reads reads, ByteString row, Checksum crc) {
        Version put = Version.decode(row);
        if (put.isInHistory()) {
            Version.keyValueCrc(row).ifPresentOrElse(
                    stated -> crc.addUnread(stated, put.keyValueBytes()),
                    () -> crc.add(Lookback.version(reads.reader(), put.link().id()).content()));
        } else {
            crc.add(put.content());
        }
    }

    private static void addRows(Reads reads, Table table, Checksum crc) {
        try (Cursor rows = reads.reader().cursor(table, ByteString.EMPTY, ByteString.EMPTY)) {
            for (; rows.isValid(); rows.next()) {
                crc.add(rows.key());
                crc.add(rows.value());
            }
        }
    }
}
