// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal.disk;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Objects;

/**
 * A file's content in three versions: the readable one, the one after a crash, and each sector
 * before its last durable change. Guarded by its disk.
 */
final class MemoryNode {
    private static final int SECTOR_BYTES = MemoryDisk.SECTOR_BYTES;

    private final SharedBytes visible = new SharedBytes();
    private final SharedBytes durable = new SharedBytes();
    private final SharedBytes previous = new SharedBytes();
    private final BitSet changed = new BitSet();
    private final BitSet unreadable = new BitSet();

    long bytes() {
        return visible.length();
    }

    int read(ByteBuffer target, long position) {
        int count = (int) Math.max(0, Math.min(target.remaining(), visible.length() - position));
        if (count > 0) {
            target.put(visible.toRead(), (int) position, count);
        }
        return count;
    }

    /** Whether all sectors with {@code count} bytes from {@code position} on are readable. */
    boolean isReadable(long position, int count) {
        int broken = unreadable.nextSetBit(Math.toIntExact(position / SECTOR_BYTES));
        return broken < 0 || (long) broken * SECTOR_BYTES >= position + count;
    }

    /**
     * Whether {@code count} bytes can be written at {@code position}. An unreadable sector can only
     * be written as a whole.
     */
    boolean isWritable(long position, int count) {
        long end = position + count;
        for (int s = unreadable.nextSetBit(Math.toIntExact(position / SECTOR_BYTES)); s >= 0
                && (long) s * SECTOR_BYTES < end; s = unreadable.nextSetBit(s + 1)) {
            if ((long) s * SECTOR_BYTES < position || sectorEnd(s) > end) {
                return false;
            }
        }
        return true;
    }

    /** The caller must have checked {@link #isWritable}. */
    void write(ByteBuffer source, long position) {
        int count = source.remaining();
        if (count == 0) {
            return;
        }
        int start = Math.toIntExact(position);
        grow(Math.addExact(position, count));
        source.get(visible.toWrite(), start, count);
        change(start, start + count);
        unreadable.clear(start / SECTOR_BYTES, sectors(start + count));
    }

    void grow(long bytes) {
        int before = visible.length();
        if (bytes > before) {
            visible.grow(Math.toIntExact(bytes));
            change(before, visible.length());
        }
    }

    void force() {
        durable.grow(visible.length());
        int end;
        for (int s = changed.nextSetBit(0); s >= 0; s = changed.nextSetBit(end)) {
            end = changed.nextClearBit(s);
            makeDurable(s, end);
        }
        changed.clear();
    }

    /** Applies {@link #force} and {@link #forget} alternately, sector by sector. */
    void forceEveryOther() {
        durable.grow(visible.length());
        boolean isForced = false;
        for (int s = changed.nextSetBit(0); s >= 0; s = changed.nextSetBit(s + 1)) {
            isForced = !isForced;
            if (isForced) {
                makeDurable(s, s + 1);
            }
        }
        changed.clear();
    }

    /** Drops the changes of a failed force: they stay readable, but never become durable. */
    void forget() {
        changed.clear();
    }

    /** Loses the changes that {@code tear} does not keep. Returns the number of the next change. */
    long crash(Tear tear, long firstNth) {
        long nth = firstNth;
        for (int s = changed.nextSetBit(0); s >= 0; s = changed.nextSetBit(s + 1)) {
            if (tear.survives(nth++)) {
                durable.grow(sectorEnd(s));
                makeDurable(s, s + 1);
            }
        }
        changed.clear();
        visible.become(durable);
        return nth;
    }

    void flip(long offset, int bit) {
        int at = Objects.checkIndex(Math.toIntExact(offset), visible.length());
        visible.toWrite()[at] ^= (byte) (1 << bit);
        if (at < durable.length()) {
            durable.toWrite()[at] ^= (byte) (1 << bit);
        }
    }

    void zeroSector(long offset) {
        int start = Math.toIntExact(offset / SECTOR_BYTES * SECTOR_BYTES);
        Arrays.fill(visible.toWrite(), start, Math.min(visible.length(), start + SECTOR_BYTES),
                (byte) 0);
        if (start < durable.length()) {
            Arrays.fill(durable.toWrite(), start, Math.min(durable.length(), start + SECTOR_BYTES),
                    (byte) 0);
        }
    }

    /**
     * The content of the sector with {@code offset}. The last sector of the file may be shorter.
     */
    byte[] sector(long offset) {
        int start = sectorStart(offset);
        return Arrays.copyOfRange(visible.toRead(), start,
                Math.min(visible.length(), start + SECTOR_BYTES));
    }

    /** Sets the content of the sector with {@code offset}, up to the end of the file. */
    void overwrite(long offset, byte[] content) {
        int start = sectorStart(offset);
        copy(content, 0, visible, start, content.length);
        copy(content, 0, durable, start, content.length);
    }

    /** Returns the sector with {@code offset} to its content before the last durable change. */
    void revert(long offset) {
        int start = sectorStart(offset);
        copy(previous, visible, start, SECTOR_BYTES);
        copy(previous, durable, start, SECTOR_BYTES);
    }

    void breakSector(long offset) {
        unreadable.set(sectorStart(offset) / SECTOR_BYTES);
    }

    MemoryNode copy() {
        return with(visible);
    }

    /** A copy with only the forced data. */
    MemoryNode afterCrash() {
        return with(durable);
    }

    private MemoryNode with(SharedBytes content) {
        MemoryNode node = new MemoryNode();
        node.visible.become(content);
        node.durable.become(content);
        node.previous.become(previous);
        node.unreadable.or(unreadable);
        return node;
    }

    private void change(int from, int to) {
        changed.set(from / SECTOR_BYTES, sectors(to));
    }

    private static int sectors(int bytes) {
        return (bytes + SECTOR_BYTES - 1) / SECTOR_BYTES;
    }

    private static int sectorStart(long offset) {
        return Math.toIntExact(offset / SECTOR_BYTES * SECTOR_BYTES);
    }

    private int sectorEnd(int sector) {
        return Math.min(visible.length(), (sector + 1) * SECTOR_BYTES);
    }

    /** Makes the sectors from {@code first} up to but not including {@code end} durable. */
    private void makeDurable(int first, int end) {
        int start = first * SECTOR_BYTES;
        int count = (end - first) * SECTOR_BYTES;
        previous.grow(durable.length());
        copy(durable, previous, start, count);
        copy(visible, durable, start, count);
    }

    /** Copies {@code count} bytes from {@code start} on, or fewer if one side is shorter. */
    private static void copy(SharedBytes from, SharedBytes to, int start, int count) {
        copy(from.toRead(), start, to, start, Math.min(count, from.length() - start));
    }

    private static void copy(byte[] from, int fromStart, SharedBytes to, int toStart, int count) {
        int fitting = Math.min(count, to.length() - toStart);
        if (fitting > 0) {
            System.arraycopy(from, fromStart, to.toWrite(), toStart, fitting);
        }
    }
}
