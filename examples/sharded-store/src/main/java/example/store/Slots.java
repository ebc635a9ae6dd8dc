// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.store;

import io.jangada.raft.model.Bytes;
import java.util.zip.CRC32C;

/** The slots from {@code from} up to, but without, {@code to}. A key's hash is its slot, and each shard owns one range of slots. */
record Slots(int from, int to) {
    static final int COUNT = 1 << 30;
    static final Slots NONE = new Slots(0, 0);

    static int of(String key) {
        CRC32C hash = new CRC32C();
        hash.update(Bytes.utf8(key).asByteBuffer());
        return (int) (hash.getValue() % COUNT);
    }

    /** One of {@code count} equal parts, numbered from 1. */
    static Slots part(long number, int count) {
        return new Slots((int) ((number - 1) * COUNT / count), (int) (number * COUNT / count));
    }

    static Slots parse(String text) {
        String[] ends = text.split("-", -1);
        return new Slots(Integer.parseInt(ends[0]), Integer.parseInt(ends[1]));
    }

    boolean contains(int slot) {
        return from <= slot && slot < to;
    }

    int middle() {
        return from + (to - from) / 2;
    }

    @Override
    public String toString() {
        return from + "-" + to;
    }
}
