// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.bbolt;

import java.nio.ByteBuffer;

/**
 * A branch or leaf page. It checks each length and position of an element before use. Belongs to
 * the reader.
 *
 * @param id the page's number, for messages; for an inlined bucket, the number of the surrounding
 *     leaf
 * @param bytes the page from its header to its end, including overflow; little-endian
 */
record Node(long id, ByteBuffer bytes) {
    private static final int FLAGS_AT = 8;
    private static final int COUNT_AT = 10;

    /**
     * Creates a node. The headers of its elements must be within the page.
     *
     * @throws BoltDamagedException if they are not, or if this is neither a branch nor a leaf
     */
    static Node of(long id, ByteBuffer bytes) throws BoltDamagedException {
        if (bytes.remaining() < Format.PAGE_HEADER_BYTES) {
            throw new BoltDamagedException(id, "a tree node has " + bytes.remaining()
                    + " bytes, but its header alone needs " + Format.PAGE_HEADER_BYTES);
        }
        Node node = new Node(id, bytes);
        if (node.flags() != Format.BRANCH && node.flags() != Format.LEAF) {
            throw new BoltDamagedException(id,
                    "the page is neither a branch nor a leaf: its flags are 0x"
                            + Integer.toHexString(node.flags()));
        }
        if (elementAt(node.count()) > bytes.limit()) {
            throw new BoltDamagedException(id, "the page claims " + node.count()
                    + " elements, which do not fit into its " + bytes.remaining() + " bytes");
        }
        return node;
    }

    private int flags() {
        return Short.toUnsignedInt(bytes.getShort(FLAGS_AT));
    }

    boolean isLeaf() {
        return flags() == Format.LEAF;
    }

    int count() {
        return Short.toUnsignedInt(bytes.getShort(COUNT_AT));
    }

    private static int elementAt(int element) {
        return Format.PAGE_HEADER_BYTES + element * Format.ELEMENT_BYTES;
    }

    /** The child page of a branch's element. */
    long child(int element) {
        return bytes.getLong(elementAt(element) + 8);
    }

    /** Whether a leaf's element is a bucket. */
    boolean isBucket(int element) throws BoltDamagedException {
        int flags = bytes.getInt(elementAt(element));
        if (flags != 0 && flags != Format.BUCKET_ELEMENT) {
            throw new BoltDamagedException(id, "element " + element + " has the unknown flags 0x"
                    + Integer.toHexString(flags));
        }
        return flags == Format.BUCKET_ELEMENT;
    }

    /** The key of a leaf's element. */
    ByteBuffer key(int element) throws BoltDamagedException {
        long keyBytes = unsigned(elementAt(element) + 8);
        if (keyBytes == 0 || keyBytes > Format.KEY_BYTES_MAX) {
            throw new BoltDamagedException(id, "element " + element + " has a key of " + keyBytes
                    + " bytes, but the size must be between 1 and " + Format.KEY_BYTES_MAX);
        }
        return slice(element, contentAt(element), keyBytes);
    }

    /** The value of a leaf's element. */
    ByteBuffer value(int element) throws BoltDamagedException {
        long at = contentAt(element) + unsigned(elementAt(element) + 8);
        return slice(element, at, unsigned(elementAt(element) + 12));
    }

    private long contentAt(int element) {
        return elementAt(element) + unsigned(elementAt(element) + 4);
    }

    private ByteBuffer slice(int element, long at, long length) throws BoltDamagedException {
        if (at < elementAt(count()) || at + length > bytes.limit()) {
            throw new BoltDamagedException(id,
                    "element " + element + " points to bytes " + at + " to " + (at + length - 1)
                            + ", but the page's data is in bytes " + elementAt(count()) + " to "
                            + (bytes.limit() - 1));
        }
        return bytes.slice((int) at, (int) length).asReadOnlyBuffer();
    }

    private long unsigned(int at) {
        return Integer.toUnsignedLong(bytes.getInt(at));
    }
}
