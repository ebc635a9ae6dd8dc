// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.bbolt;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Writes sorted rows into a new bbolt file, sequentially: pages of 4096 bytes, as full as possible,
 * without free pages. It only needs memory for a few pages.
 *
 * <p>Call {@link #bucket}, then {@link #put} for each of its rows, then the next bucket, and at the
 * end {@link #finish}. Belongs to one thread. It neither closes nor forces the file.
 */
public final class BoltWriter {
    private static final long FREELIST_PAGE = 2;
    private static final int METAS = 2;
    /**
     * The maximum size of a value, in bytes. This is the smallest limit of any reader of such
     * files.
     */
    public static final int VALUE_BYTES_MAX = 1 << 29;

    private final SeekableByteChannel file;
    private final PageSink pages;
    private final Tree root;
    private @Nullable ByteBuffer bucket;
    private @Nullable Tree tree;
    private @Nullable ByteBuffer key;
    private boolean finished;

    /** Writes to {@code file}, which must be empty. */
    public BoltWriter(SeekableByteChannel file) throws IOException {
        this.file = file;
        this.pages = new PageSink(file, FREELIST_PAGE + 1);
        this.root = new Tree(pages);
    }

    /**
     * Begins the bucket {@code name}.
     *
     * @param name ISO-8859-1; it must follow the previous bucket's name in the order of its
     *     bytes
     * @throws IllegalArgumentException if the name is out of order, empty or too long
     */
    public void bucket(String name) throws IOException {
        checkOpen();
        ByteBuffer next = ByteBuffer.wrap(name.getBytes(StandardCharsets.ISO_8859_1));
        check(next, bucket);
        endBucket();
        bucket = next;
        tree = new Tree(pages);
        key = null;
    }

    /**
     * Adds a row to the bucket. Copies the key and the value.
     *
     * @param rowKey 1 to 32,768 bytes; it must follow the previous row's key in the order of
     *     unsigned bytes
     * @param value at most {@link #VALUE_BYTES_MAX} bytes
     * @throws IllegalArgumentException if one of them is invalid
     * @throws IllegalStateException if no bucket has begun
     */
    public void put(ByteBuffer rowKey, ByteBuffer value) throws IOException {
        checkOpen();
        Tree open = tree;
        if (open == null) {
            throw new IllegalStateException(
                    "cannot write a key-value pair before a bucket is started");
        }
        check(rowKey, key);
        if (value.remaining() > VALUE_BYTES_MAX) {
            throw new IllegalArgumentException("the value has " + value.remaining()
                    + " bytes, but the limit is " + VALUE_BYTES_MAX);
        }
        ByteBuffer copied = copy(rowKey);
        open.add(0, copied, copy(value));
        key = copied;
    }

    private static ByteBuffer copy(ByteBuffer from) {
        return ByteBuffer.allocate(from.remaining()).put(0, from, from.position(),
                from.remaining());
    }

    private static void check(ByteBuffer next, @Nullable ByteBuffer before) {
        if (!next.hasRemaining() || next.remaining() > Format.KEY_BYTES_MAX) {
            throw new IllegalArgumentException("the key has " + next.remaining()
                    + " bytes, must have between 1 and " + Format.KEY_BYTES_MAX);
        }
        if (before != null && Format.compare(before, next) >= 0) {
            throw new IllegalArgumentException(
                    "keys must be written in ascending order, but a key of " + next.remaining()
                            + " bytes is not greater than the previous key");
        }
    }

    private void endBucket() throws IOException {
        if (bucket != null && tree != null) {
            ByteBuffer row = Format.allocate(Format.BUCKET_BYTES);
            row.putLong(tree.finish()).putLong(0).flip();
            root.add(Format.BUCKET_ELEMENT, bucket, row);
        }
    }

    /**
     * Writes the remaining rows and the meta pages.
     *
     * @return the file's size in bytes, a multiple of 4096
     */
    public long finish() throws IOException {
        checkOpen();
        endBucket();
        finished = true;
        long rootPage = root.finish();
        pages.flush();
        ByteBuffer first = Format.allocate(
                Math.toIntExact((FREELIST_PAGE + 1) * PageSink.PAGE_BYTES));
        for (int id = 0; id < METAS; id++) {
            putMeta(first, id, rootPage);
        }
        first.position(Math.toIntExact(FREELIST_PAGE * PageSink.PAGE_BYTES));
        first.putLong(FREELIST_PAGE).putShort((short) Format.FREELIST);
        first.clear();
        file.position(0);
        while (first.hasRemaining()) {
            file.write(first);
        }
        return pages.nextPage() * PageSink.PAGE_BYTES;
    }

    /** Both meta pages have the same content, for the transactions 0 and 1. */
    private void putMeta(ByteBuffer target, int id, long rootPage) {
        target.position(id * PageSink.PAGE_BYTES);
        target.putLong(id).putShort((short) Format.META)
                .position(id * PageSink.PAGE_BYTES + Format.PAGE_HEADER_BYTES);
        ByteBuffer meta = target.slice().order(target.order());
        meta.putInt(Format.MAGIC).putInt(Format.VERSION).putInt(PageSink.PAGE_BYTES).putInt(0)
                .putLong(rootPage).putLong(0).putLong(FREELIST_PAGE).putLong(pages.nextPage())
                .putLong(id);
        meta.putLong(Format.checksum(meta.duplicate().rewind()));
    }

    private void checkOpen() {
        if (finished) {
            throw new IllegalStateException(
                    "cannot write to the bbolt file after finish() was called");
        }
    }
}
