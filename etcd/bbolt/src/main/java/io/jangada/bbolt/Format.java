// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.bbolt;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** The layout of a file's parts (bbolt: page.go, db.go). Pure functions. */
final class Format {
    static final int MAGIC = 0xED0CDAED;
    static final int VERSION = 2;

    /** The header of a page: ID (8 bytes), flags (2), count (2), overflow (4). */
    static final int PAGE_HEADER_BYTES = 16;
    /**
     * An element of a leaf page: flags, position, size of the key, size of the value (4 bytes
     * each). An element of a branch page: position, size of the key (4 each), child page (8).
     */
    static final int ELEMENT_BYTES = 16;
    /** The value of a bucket's row: its root page (8 bytes) and its sequence (8). */
    static final int BUCKET_BYTES = 16;
    /** The size of the meta data, from the magic number to the checksum. */
    static final int META_BYTES = 64;
    static final int META_CHECKED_BYTES = META_BYTES - Long.BYTES;

    static final int BRANCH = 1;
    static final int LEAF = 2;
    static final int META = 4;
    static final int FREELIST = 0x10;
    /** The flag of a leaf's element that is a bucket. */
    static final int BUCKET_ELEMENT = 1;

    static final int PAGE_BYTES_MIN = 512;
    static final int PAGE_BYTES_MAX = 64 << 10;
    /** The first page that is not a meta page. */
    static final long FIRST_PAGE = 2;
    static final int KEY_BYTES_MAX = 32_768;
    /** The maximum size of a page with its overflow pages. bbolt's own limit is 2 GiB. */
    static final int RUN_BYTES_MAX = 1 << 30;

    private static final long FNV_OFFSET = 0xcbf29ce484222325L;
    private static final long FNV_PRIME = 0x100000001b3L;

    private Format() {}

    static ByteBuffer allocate(int bytes) {
        return ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    /** The FNV-1a checksum of a meta page. {@code meta} begins at the magic number. */
    static long checksum(ByteBuffer meta) {
        long hash = FNV_OFFSET;
        for (int i = 0; i < META_CHECKED_BYTES; i++) {
            hash = (hash ^ (meta.get(meta.position() + i) & 0xff)) * FNV_PRIME;
        }
        return hash;
    }

    /** Compares keys in bbolt's order: by unsigned bytes, and a prefix comes first. */
    static int compare(ByteBuffer a, ByteBuffer b) {
        int mismatch = a.mismatch(b);
        if (mismatch < 0) {
            return 0;
        }
        if (mismatch >= Math.min(a.remaining(), b.remaining())) {
            return Integer.compare(a.remaining(), b.remaining());
        }
        return Byte.compareUnsigned(a.get(a.position() + mismatch),
                b.get(b.position() + mismatch));
    }
}
