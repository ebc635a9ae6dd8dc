// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.HardState;
import io.jangada.raft.model.Invariant;
import java.nio.ByteBuffer;

/**
 * The encoded records of the next batch. {@link #seal} adds the headers' checksums, because they
 * depend on the batch's position in the file. For one thread; reused.
 */
final class BatchBuffer {
    /** The size of the body of a hard state. */
    static final int HARD_STATE_BYTES = 2 * Long.BYTES;

    private static final int BYTES_FIRST = 1 << 16;
    private static final int BYTES_KEPT = 1 << 22;
    private static final int NOT_WRITTEN_YET = 1;
    private static final int BYTES_MAX = Integer.MAX_VALUE - 64;

    private ByteBuffer buffer = ByteBuffer.allocateDirect(BYTES_FIRST);
    private int records;
    /** The size of the sealed batch; 0 while records can be added. */
    private int sealedEnd;

    boolean isEmpty() {
        return records == 0;
    }

    /**
     * Whether the batch is sealed. Then it is ready to be written, and nothing can be added before
     * {@link #clear}.
     */
    boolean isSealed() {
        return sealedEnd > 0;
    }

    /** The size of the batch, with the record that ends it. */
    int sealedBytes() {
        return buffer.position() + RecordFormat.HEADER_BYTES;
    }

    /** The size of a record with a body of {@code bodyBytes}. */
    static long recordBytes(long bodyBytes) {
        return RecordFormat.HEADER_BYTES + RecordFormat.padded(bodyBytes);
    }

    void entry(long group, Entry entry, RecordFormat format) {
        Bytes data = entry.data();
        int at = begin(RecordFormat.ENTRY, group, entry.index(), entry.term(), data.size());
        buffer.put(at + RecordFormat.ENTRY_TYPE_AT, RecordFormat.code(entry.type()));
        data.copyTo(buffer);
        end(at, format);
    }

    /**
     * Adds a hard state with {@code lastIndex}, the group's last entry. A later start checks that
     * the log has all entries up to that index, except purged ones.
     */
    void hardState(long group, HardState state, long lastIndex, RecordFormat format) {
        int at = begin(RecordFormat.HARD_STATE, group, state.commit(), state.term(),
                HARD_STATE_BYTES);
        buffer.putLong(state.vote()).putLong(lastIndex);
        end(at, format);
    }

    void mark(long group, SnapshotMark mark, RecordFormat format) {
        int at = begin(RecordFormat.MARK, group, mark.index(), mark.id().term(),
                ConfStateCodec.bytes(mark.confState()));
        ConfStateCodec.encode(mark.confState(), buffer);
        end(at, format);
    }

    void reset(long group, RecordFormat format) {
        end(begin(RecordFormat.RESET, group, 0, 0, 0), format);
    }

    /**
     * Adds an empty record that is longer than a sector, so that the batch does not end in the
     * sector where it starts.
     */
    void padding(RecordFormat format) {
        int at = begin(RecordFormat.PADDING, 0, 0, 0, RecordFormat.SECTOR_BYTES);
        for (int i = 0; i < RecordFormat.SECTOR_BYTES; i += Long.BYTES) {
            buffer.putLong(0);
        }
        end(at, format);
    }

    /**
     * Seals the batch for the position {@code offset}, and returns the bytes to write. Returns the
     * same bytes each time.
     */
    ByteBuffer seal(RecordFormat format, long offset, long batch) {
        if (isSealed()) {
            return buffer.limit(sealedEnd).position(0);
        }
        int end = buffer.position();
        int at = 0;
        while (at < end) {
            int bodyBytes = buffer.getInt(at + RecordFormat.BODY_BYTES_AT);
            stamp(format, at, offset, batch);
            at += RecordFormat.HEADER_BYTES + (int) RecordFormat.padded(bodyBytes);
        }
        begin(RecordFormat.COMMIT, records, offset, 0, 0);
        records--;
        buffer.putLong(end + RecordFormat.BATCH_AT, batch);
        buffer.putInt(end, NOT_WRITTEN_YET);
        buffer.putLong(end + RecordFormat.TERM_AT,
                blankSectors(buffer.position(), offset, format.blank()));
        stamp(format, end, offset, batch);
        sealedEnd = buffer.position();
        return buffer.flip();
    }

    /**
     * The sealed batch for the position {@code offset}. If the batch reaches into a new block of
     * the file, the result also has the blanks up to the end of that block.
     *
     * <p>Linux must read a block that is not cached before it can write a part of it, and the log
     * would wait for that read (Linux: ext4_block_write_begin).
     */
    ByteBuffer withBlanks(RecordFormat format, long offset, long fileBytes) {
        int block = RecordFormat.BLOCK_BYTES;
        long blockEnd = Math.ceilDiv(offset + sealedEnd, block) * block;
        boolean entersBlock = offset <= blockEnd - block;
        int bytes = entersBlock ? (int) (Math.min(blockEnd, fileBytes) - offset) : sealedEnd;
        buffer.clear().position(sealedEnd);
        reserve(bytes - sealedEnd);
        while (buffer.position() + Long.BYTES <= bytes) {
            buffer.putLong(format.blank().word());
        }
        return buffer.flip();
    }

    /** Gives the records of the sealed batch to {@code content}. The batch is at {@code offset} in {@code segment}. */
    void replay(LogContent content, Segment segment, long offset) {
        int at = 0;
        while (at < sealedEnd - RecordFormat.HEADER_BYTES) {
            if (buffer.get(at + RecordFormat.TYPE_AT) == RecordFormat.ENTRY) {
                at = replayEntries(content, segment, offset, at);
            } else {
                Invariant.check(content.replay(buffer, at, segment, offset + at),
                        "the WAL batch written at byte %s has an invalid record at offset %s",
                        offset,
                        at);
                at = after(at);
            }
        }
    }

    /**
     * Replays the entry at {@code start} and the next few consecutive entries in one call, which is cheaper than a call for each. Returns
     * their end.
     */
    private int replayEntries(LogContent content, Segment segment, long offset, int start) {
        long group = buffer.getLong(start + RecordFormat.GROUP_AT);
        EntryId first = new EntryId(buffer.getLong(start + RecordFormat.TERM_AT),
                buffer.getLong(start + RecordFormat.INDEX_AT));
        int limit = Math.min(start + EntryRun.STRETCH_BYTES_MAX,
                sealedEnd - RecordFormat.HEADER_BYTES);
        int count = 1;
        int at = after(start);
        while (at < limit && buffer.get(at + RecordFormat.TYPE_AT) == RecordFormat.ENTRY
                && buffer.getLong(at + RecordFormat.GROUP_AT) == group
                && buffer.getLong(at + RecordFormat.TERM_AT) == first.term()
                && buffer.getLong(at + RecordFormat.INDEX_AT) == first.index() + count) {
            count++;
            at = after(at);
        }
        content.replayed(group).replayEntries(first, count, segment, offset + start, at - start);
        return at;
    }

    private int after(int record) {
        return record + (int) recordBytes(buffer.getInt(record + RecordFormat.BODY_BYTES_AT));
    }

    void clear() {
        records = 0;
        sealedEnd = 0;
        if (buffer.capacity() > BYTES_KEPT) {
            buffer = ByteBuffer.allocateDirect(BYTES_FIRST);
        }
        buffer.clear();
    }

    private void stamp(RecordFormat format, int at, long offset, long batch) {
        buffer.putLong(at + RecordFormat.BATCH_AT, batch);
        buffer.putInt(at, format.headerChecksum(buffer, at, offset + at));
    }

    private int blankSectors(int end, long offset, Blank blank) {
        int blankSectors = 0;
        int at = 0;
        while (at < end) {
            int inSector = (int) ((offset + at) % RecordFormat.SECTOR_BYTES);
            int count = Math.min(end - at, RecordFormat.SECTOR_BYTES - inSector);
            if (blank.covers(buffer, at, count)) {
                blankSectors++;
            }
            at += count;
        }
        return blankSectors;
    }

    private int begin(byte type, long group, long index, long term, int bodyBytes) {
        reserve(RecordFormat.HEADER_BYTES + (int) RecordFormat.padded(bodyBytes));
        int at = buffer.position();
        int body = at + RecordFormat.HEADER_BYTES;
        // The body overwrites the part of the last word that is not padding.
        buffer.putLong(body + (int) RecordFormat.padded(bodyBytes) - Long.BYTES, 0);
        buffer.putLong(at, 0) // Both checksums.
                .putInt(at + RecordFormat.BODY_BYTES_AT, bodyBytes)
                .putInt(at + RecordFormat.TYPE_AT, type << (Integer.SIZE - Byte.SIZE))
                .putLong(at + RecordFormat.GROUP_AT, group)
                .putLong(at + RecordFormat.INDEX_AT, index)
                .putLong(at + RecordFormat.TERM_AT, term)
                .position(body);
        records++;
        return at;
    }

    private void end(int at, RecordFormat format) {
        int body = at + RecordFormat.HEADER_BYTES;
        buffer.position((int) RecordFormat.padded(buffer.position()));
        buffer.putInt(at + RecordFormat.BODY_CRC_AT,
                format.bodyChecksum(buffer, body, buffer.position() - body));
    }

    private void reserve(int count) {
        if (buffer.remaining() >= count) {
            return;
        }
        long needed = (long) buffer.position() + count;
        long wanted = Math.max(needed, 2L * buffer.capacity());
        // Only a collection frees a direct buffer, so a batch that fits into a reusable one gets no larger one.
        ByteBuffer larger = ByteBuffer.allocateDirect(
                (int) Math.min(wanted, needed <= BYTES_KEPT ? BYTES_KEPT : BYTES_MAX));
        buffer = larger.put(buffer.flip());
    }
}
