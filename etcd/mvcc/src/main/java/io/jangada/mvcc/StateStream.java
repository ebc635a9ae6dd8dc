// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.jangada.mvcc.backend.Backend;
import io.jangada.mvcc.backend.BackendReader;
import io.jangada.mvcc.backend.Batch;
import io.jangada.mvcc.backend.Cursor;
import io.jangada.mvcc.backend.Table;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * The encoding of the whole state as a stream.
 *
 * <p>All numbers are big-endian. The stream starts with the magic number and the version, of 4
 * bytes each. Chunks follow. Each has its length and CRC32C, of 4 bytes each, and whole rows: table
 * (1 byte), length of the key (4), length of the value (4), key and value. A chunk of length 0 ends
 * the stream. Its checksum covers the number of rows, which follows in 8 bytes.
 */
final class StateStream {
    private static final int MAGIC = 0x4a4d5653;
    private static final int VERSION = 2;
    private static final int CHUNK_BYTES = 256 << 10;
    private static final int CHUNK_BYTES_MAX = 512 << 20;
    private static final int ROW_HEADER_BYTES = 1 + Integer.BYTES + Integer.BYTES;

    private StateStream() {}

    static void write(BackendReader state, OutputStream to) throws IOException {
        DataOutputStream out = new DataOutputStream(to);
        out.writeInt(MAGIC);
        out.writeInt(VERSION);
        ByteArrayOutputStream chunk = new ByteArrayOutputStream(CHUNK_BYTES * 2);
        DataOutputStream rows = new DataOutputStream(chunk);
        long count = 0;
        for (Table table : Table.ALL) {
            try (Cursor cursor = state.scan(table, ByteString.EMPTY, ByteString.EMPTY)) {
                for (; cursor.isValid(); cursor.next()) {
                    writeRow(rows, table, cursor.key(), cursor.value());
                    count++;
                    if (chunk.size() >= CHUNK_BYTES) {
                        writeChunk(out, chunk);
                    }
                }
            }
        }
        if (chunk.size() > 0) {
            writeChunk(out, chunk);
        }
        byte[] end = ByteBuffer.allocate(Long.BYTES).putLong(count).array();
        out.writeInt(0);
        out.writeInt(checksum(end));
        out.write(end);
    }

    private static void writeRow(DataOutputStream rows, Table table, ByteString key,
            ByteString value) throws IOException {
        rows.writeByte(table.number());
        rows.writeInt(key.size());
        rows.writeInt(value.size());
        key.writeTo(rows);
        value.writeTo(rows);
    }

    private static void writeChunk(DataOutputStream out, ByteArrayOutputStream chunk)
            throws IOException {
        byte[] bytes = chunk.toByteArray();
        out.writeInt(bytes.length);
        out.writeInt(checksum(bytes));
        out.write(bytes);
        chunk.reset();
    }

    /** Reads and checks the magic number and the version. */
    static void checkVersion(InputStream from) throws IOException {
        DataInputStream in = new DataInputStream(from);
        int magic = in.readInt();
        int version = in.readInt();
        if (magic != MAGIC) {
            throw new IOException(
                    "the snapshot is corrupt, or is not a snapshot of the key-value store: its magic number is "
                            + Integer.toHexString(magic));
        }
        if (version != VERSION) {
            throw new IOException("the received snapshot has format version " + version
                    + ", but this program reads version " + VERSION
                    + ": run the same Jangada release as the"
                    + " member that sent it");
        }
    }

    /** Reads the stream after {@link #checkVersion}. */
    static void read(InputStream from, Backend into) throws IOException {
        DataInputStream in = new DataInputStream(from);
        long count = 0;
        for (int length = in.readInt(); length != 0; length = in.readInt()) {
            if (length < 0 || length > CHUNK_BYTES_MAX) {
                throw new IOException("the snapshot is corrupt: a chunk has an invalid length of "
                        + length + " bytes, after " + count + " records");
            }
            Batch batch = new Batch();
            count += readRows(verified(in, length, count), batch);
            into.write(batch);
        }
        long expected = ByteBuffer.wrap(verified(in, Long.BYTES, count)).getLong();
        if (expected != count) {
            throw new IOException(
                    "the snapshot is corrupt: it has " + count + " records instead of " + expected);
        }
    }

    private static byte[] verified(DataInputStream in, int length, long count)
            throws IOException {
        int expected = in.readInt();
        byte[] bytes = in.readNBytes(length);
        if (bytes.length < length) {
            throw new EOFException(
                    "the snapshot is truncated: it ends in the middle of a chunk, after " + count
                            + " records");
        }
        if (checksum(bytes) != expected) {
            throw new IOException(
                    "the snapshot is corrupt: checksum mismatch after " + count + " records");
        }
        return bytes;
    }

    private static long readRows(byte[] chunk, Batch batch) throws IOException {
        ByteBuffer rows = ByteBuffer.wrap(chunk);
        List<Table> tables = Table.ALL;
        long count = 0;
        for (; rows.hasRemaining(); count++) {
            if (rows.remaining() < ROW_HEADER_BYTES) {
                throw new IOException("the snapshot is corrupt: a record is incomplete");
            }
            int table = rows.get();
            int keyBytes = rows.getInt();
            int valueBytes = rows.getInt();
            if (table < 0 || table >= tables.size() || keyBytes < 0 || valueBytes < 0
                    || (long) keyBytes + valueBytes > rows.remaining()) {
                throw new IOException(
                        "the snapshot is corrupt: a record has an invalid header (table " + table
                                + ", key of " + keyBytes + " bytes, value of " + valueBytes
                                + " bytes)");
            }
            ByteString key = slice(chunk, rows, keyBytes);
            batch.put(tables.get(table), key, slice(chunk, rows, valueBytes));
        }
        return count;
    }

    private static ByteString slice(byte[] chunk, ByteBuffer rows, int bytes) {
        ByteString slice = UnsafeByteOperations.unsafeWrap(chunk, rows.position(), bytes);
        rows.position(rows.position() + bytes);
        return slice;
    }

    private static int checksum(byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return (int) crc.getValue();
    }
}
