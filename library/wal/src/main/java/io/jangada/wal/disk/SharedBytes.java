// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal.disk;

import java.util.Arrays;

/** A byte array that copies share until one of them writes. Guarded by the disk. */
final class SharedBytes {
    /** Has only zeros from {@link #length} on. */
    private byte[] bytes = {};
    private int length;
    private boolean isShared;

    int length() {
        return length;
    }

    /** The array, for reading only. It may be longer than {@link #length()}. */
    byte[] toRead() {
        return bytes;
    }

    /** The array for writing below {@link #length()}. Write before you call any other method. */
    byte[] toWrite() {
        if (isShared) {
            bytes = bytes.clone();
            isShared = false;
        }
        return bytes;
    }

    /** Extends the content to at least {@code wanted} bytes; new bytes are 0. */
    void grow(int wanted) {
        if (wanted > bytes.length) {
            // With up to a quarter to spare, few appends copy the array.
            long step = Math.max(1, Integer.highestOneBit(wanted) / 4);
            long rounded = Math.ceilDiv(wanted, step) * step;
            bytes = Arrays.copyOf(bytes, rounded > Integer.MAX_VALUE ? wanted : (int) rounded);
            isShared = false;
        }
        length = Math.max(length, wanted);
    }

    /** Takes over the content of {@code that}. */
    void become(SharedBytes that) {
        bytes = that.bytes;
        length = that.length;
        isShared = true;
        that.isShared = true;
    }
}
