// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal.disk;

import java.util.Arrays;

/** A byte array that copies share until one of them writes. Guarded by the disk. */
final class SharedBytes {
    private byte[] bytes = {};
    private boolean isShared;

    int length() {
        return bytes.length;
    }

    /** The array, for reading only. */
    byte[] toRead() {
        return bytes;
    }

    /** The array for writing. Write before you call any other method. */
    byte[] toWrite() {
        if (isShared) {
            bytes = bytes.clone();
            isShared = false;
        }
        return bytes;
    }

    /** Extends the array to at least {@code length}; new bytes are 0. */
    void grow(int length) {
        if (length > bytes.length) {
            bytes = Arrays.copyOf(bytes, length);
            isShared = false;
        }
    }

    /** Takes over the content of {@code that}. */
    void become(SharedBytes that) {
        bytes = that.bytes;
        isShared = true;
        that.isShared = true;
    }
}
