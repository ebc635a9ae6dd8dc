// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal;

import io.jangada.raft.model.Bytes;
import io.jangada.wal.disk.DiskFile;
import io.jangada.wal.internal.Framing;
import io.jangada.wal.internal.TwoCopies;
import io.jangada.wal.internal.TwoCopies.Copy;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The format of a {@link SlotFile}: two slots of a fixed size, which are overwritten in place. For one thread.
 *
 * <pre>
 *  0 int   checksum of everything that follows, up to the end of the content
 *  4 int   version of the content
 *  8 long  number of writes; the slot with the higher number is newer
 * 16 int   size of the content
 * 20       content
 * </pre>
 */
final class Slots implements TwoCopies.Layout<Slots.Slot> {
    private static final int VERSION_AT = 4;
    private static final int WRITES_AT = 8;
    private static final int BYTES_AT = 16;
    private static final int HEAD_BYTES = 20;

    private final Path path;
    private final DiskFile file;
    private final int version;
    private final int slotBytes;
    private boolean wereBlank = true;

    /** The content of a slot, and the number of the write that stored it. */
    record Slot(long writes, Bytes content) {}

    Slots(Path path, DiskFile file, int version, int slotBytes) {
        this.path = path;
        this.file = file;
        this.version = version;
        this.slotBytes = slotBytes;
    }

    long fileBytes() {
        return 2L * slotBytes;
    }

    int contentBytesMax() {
        return slotBytes - HEAD_BYTES;
    }

    /** Whether all reads have found only zeros. */
    boolean wereBlank() {
        return wereBlank;
    }

    @Override
    public Optional<Slot> read(Copy copy) throws IOException {
        ByteBuffer slot = ByteBuffer.allocate(slotBytes);
        file.read(slot, position(copy));
        slot.clear();
        wereBlank &= isZero(slot);
        if (!isIntact(slot)) {
            return Optional.empty();
        }
        if (slot.getInt(VERSION_AT) != version) {
            throw new WalVersionException(path, version, slot.getInt(VERSION_AT));
        }
        return Optional.of(new Slot(slot.getLong(WRITES_AT),
                Bytes.copyOf(slot.slice(HEAD_BYTES, slot.getInt(BYTES_AT)))));
    }

    @Override
    public void write(Copy copy, Slot next) throws IOException {
        ByteBuffer slot = ByteBuffer.allocate(HEAD_BYTES + next.content.size());
        slot.putInt(0).putInt(version).putLong(next.writes).putInt(next.content.size());
        next.content.copyTo(slot);
        slot.putInt(0, checksum(slot, slot.capacity()));
        file.write(slot.clear(), position(copy));
        file.force();
    }

    @Override
    public boolean isNewer(Slot second, Slot first) {
        return second.writes > first.writes;
    }

    private long position(Copy copy) {
        return copy == Copy.FIRST ? 0 : slotBytes;
    }

    private static boolean isIntact(ByteBuffer slot) {
        int bytes = slot.getInt(BYTES_AT);
        return bytes >= 0 && bytes <= slot.capacity() - HEAD_BYTES
                && slot.getInt(0) == checksum(slot, HEAD_BYTES + bytes);
    }

    private static boolean isZero(ByteBuffer slot) {
        for (int i = 0; i < slot.capacity(); i++) {
            if (slot.get(i) != 0) {
                return false;
            }
        }
        return true;
    }

    private static int checksum(ByteBuffer slot, int end) {
        return Framing.checksum(slot.slice(VERSION_AT, end - VERSION_AT));
    }
}
