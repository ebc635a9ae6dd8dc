// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.EntryType;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Reads entries of one group back from the log's files, and checks them. For one read, in one thread. */
final class EntryReader {
    private final SegmentCursor cursor;
    private final long group;
    private final long from;
    private final List<Entry> entries = new ArrayList<>();
    private long bytesLeft;

    /** A reader that begins at the index {@code from}, and ends with the entry that reaches {@code bytesMax}. */
    EntryReader(SegmentCursor cursor, long group, long from, long bytesMax) {
        this.cursor = cursor;
        this.group = group;
        this.from = from;
        bytesLeft = bytesMax;
    }

    /** Reads the entries in {@code parts}. */
    List<Entry> read(List<EntryRun.Part> parts) throws IOException {
        for (int at = 0; at < parts.size() && bytesLeft > 0; at++) {
            SegmentCursor.Open open = cursor.moveTo(parts.get(at).segment());
            read(parts.get(at), open.reader(), open.format());
        }
        return entries;
    }

    private void read(EntryRun.Part part, SegmentReader reader, RecordFormat format)
            throws IOException {
        long offset = part.offset();
        long index = part.first().index();
        while (index <= part.last() && bytesLeft > 0) {
            int at = reader.load(offset, RecordFormat.HEADER_BYTES);
            ByteBuffer window = reader.window();
            if (!format.headerIsValid(window, at, offset)) {
                throw damaged(reader, offset, index);
            }
            int recordBytes = (int) BatchBuffer
                    .recordBytes(window.getInt(at + RecordFormat.BODY_BYTES_AT));
            if (window.get(at + RecordFormat.TYPE_AT) == RecordFormat.ENTRY
                    && window.getLong(at + RecordFormat.GROUP_AT) == group) {
                if (index >= from) {
                    entries.add(entry(reader, format, offset, recordBytes,
                            new EntryId(part.first().term(), index)));
                    bytesLeft -= recordBytes;
                }
                index++;
            }
            offset += recordBytes;
        }
    }

    private Entry entry(SegmentReader reader, RecordFormat format, long offset, int recordBytes,
            EntryId id) throws IOException {
        int at = reader.load(offset, recordBytes);
        ByteBuffer window = reader.window();
        int body = at + RecordFormat.HEADER_BYTES;
        Optional<EntryType> type = RecordFormat
                .entryType(window.get(at + RecordFormat.ENTRY_TYPE_AT));
        if (!format.headerIsValid(window, at, offset) || type.isEmpty()
                || window.getLong(at + RecordFormat.INDEX_AT) != id.index()
                || window.getLong(at + RecordFormat.TERM_AT) != id.term()
                || window.getInt(at + RecordFormat.BODY_CRC_AT) != format.bodyChecksum(window, body,
                        recordBytes - RecordFormat.HEADER_BYTES)) {
            throw damaged(reader, offset, id.index());
        }
        return new Entry(id.term(), id.index(), type.get(),
                Bytes.copyOf(window.slice(body, window.getInt(at + RecordFormat.BODY_BYTES_AT))));
    }

    private WalCorruptException damaged(SegmentReader reader, long offset, long index) {
        return new WalCorruptException(reader.path(), offset,
                "entry " + index + " of group " + group
                        + " cannot be read back: a record no longer matches what was written");
    }
}
