// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.undo;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.jangada.toolclient.reader.TempFiles;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * Marks on keys, in a temporary file, because millions of keys may not fit into the heap.
 *
 * <p>The file is a hash table with linear probing, at most half full. A slot has the first 15 bytes of a key's SHA-256, and one byte of
 * marks. A slot without marks is free.
 */
final class KeyMarks implements AutoCloseable {
    private static final int HASH_BYTES = 15;
    private static final int SLOT_BYTES = HASH_BYTES + 1;
    private static final int SLOTS_PER_PAGE = 256;

    enum Mark {
        /** A put has replaced the key's value of the moment. */
        CHANGED,
        /** A put after the moment has created the key. */
        CREATED,
        /** The key existed at the moment. */
        EXISTED;

        @SuppressWarnings("EnumOrdinal") // The file does not outlive the process.
        private byte bit() {
            return (byte) (1 << ordinal());
        }
    }

    private record Slot(long position, byte marks) {}

    private final Path tempDir;
    private FileChannel file;
    private long slotCount = SLOTS_PER_PAGE;
    private long keyCount;

    KeyMarks(Path tempDir) throws IOException {
        this.tempDir = tempDir;
        file = emptyTable(tempDir, slotCount);
    }

    /** Returns false if the key has this mark already. */
    boolean add(ByteString key, Mark mark) {
        try {
            byte[] hash = hash(key);
            Slot slot = find(hash);
            if ((slot.marks() & mark.bit()) != 0) {
                return false;
            }
            write(slot, hash, (byte) (slot.marks() | mark.bit()));
            if (slot.marks() == 0 && ++keyCount > slotCount / 2) {
                grow();
            }
            return true;
        } catch (IOException failed) {
            throw KeyFile.failure(tempDir, failed);
        }
    }

    boolean has(ByteString key, Mark mark) {
        try {
            return keyCount > 0 && (find(hash(key)).marks() & mark.bit()) != 0;
        } catch (IOException failed) {
            throw KeyFile.failure(tempDir, failed);
        }
    }

    private static byte[] hash(ByteString key) {
        return Arrays.copyOf(Hashing.sha256().hashBytes(key.toByteArray()).asBytes(), HASH_BYTES);
    }

    private Slot find(byte[] hash) throws IOException {
        for (long index = ByteBuffer.wrap(hash).getLong();; index++) {
            long position = Math.floorMod(index, slotCount) * SLOT_BYTES;
            ByteBuffer slot = ByteBuffer.allocate(SLOT_BYTES);
            while (slot.hasRemaining()) {
                if (file.read(slot, position + slot.position()) < 0) {
                    throw new EOFException(
                            "a temporary file of this command is truncated before byte " + position
                                    + "; check the disk of --temp-dir");
                }
            }
            byte marks = slot.get(HASH_BYTES);
            if (marks == 0 || slot.slice(0, HASH_BYTES).equals(ByteBuffer.wrap(hash))) {
                return new Slot(position, marks);
            }
        }
    }

    private void write(Slot slot, byte[] hash, byte marks) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(SLOT_BYTES).put(hash).put(marks).flip();
        while (bytes.hasRemaining()) {
            file.write(bytes, slot.position() + bytes.position());
        }
    }

    private void grow() throws IOException {
        try (var old = new DataInputStream(
                new BufferedInputStream(Channels.newInputStream(file.position(0))))) {
            long oldCount = slotCount;
            slotCount *= 2;
            file = emptyTable(tempDir, slotCount);
            for (long i = 0; i < oldCount; i++) {
                byte[] hash = old.readNBytes(HASH_BYTES);
                byte marks = old.readByte();
                if (marks != 0) {
                    write(find(hash), hash, marks);
                }
            }
        }
    }

    private static FileChannel emptyTable(Path tempDir, long slotCount) throws IOException {
        FileChannel table = TempFiles.nameless(tempDir);
        OutputStream out = Channels.newOutputStream(table);
        byte[] page = new byte[SLOTS_PER_PAGE * SLOT_BYTES];
        for (long i = 0; i < slotCount; i += SLOTS_PER_PAGE) {
            out.write(page);
        }
        return table;
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
