// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.bbolt;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads a bbolt file that may be malicious or damaged. It checks every length and page number
 * before use, reads no page twice, and never allocates more memory than the file's size justifies.
 * It reports every problem of the file as a {@link BoltDamagedException}.
 *
 * <p>It reads at explicit positions, so it does not change the channel's position, and does not
 * close the channel. It ignores free pages. It refuses nested buckets, which etcd does not use.
 * Belongs to one thread.
 */
public final class BoltReader {
    private static final int DEPTH_MAX = 64;

    private final FileChannel file;
    private final Meta meta;
    /** The pages that were read in the current pass. */
    private final BitSet seen = new BitSet();
    private @Nullable ByteBuffer lastKey;

    /** Receives the elements of leaf pages. */
    private interface Elements {
        void element(Node leaf, int element) throws IOException;
    }

    private BoltReader(FileChannel file, Meta meta) {
        this.file = file;
        this.meta = meta;
    }

    /**
     * Finds and checks the meta pages.
     *
     * @param fileBytes the size of the database in {@code file}; other data may follow it
     * @throws BoltDamagedException if no meta page is valid, or the file is too short
     */
    public static BoltReader open(FileChannel file, long fileBytes) throws IOException {
        Optional<Meta> best = meta(file, 0, fileBytes);
        for (int bytes = Format.PAGE_BYTES_MIN; bytes <= Format.PAGE_BYTES_MAX; bytes *= 2) {
            int pageBytes = bytes;
            Optional<Meta> second = meta(file, bytes, fileBytes)
                    .filter(one -> one.pageBytes() == pageBytes);
            if (second.isPresent() && (best.isEmpty()
                    || second.get().transaction() > best.get().transaction())) {
                best = second;
            }
        }
        Meta meta = best.orElseThrow(() -> new BoltDamagedException(0,
                "no valid meta page: the file is corrupt, or is not a bbolt database"));
        long pagesMax = Math.min(fileBytes / meta.pageBytes(), Integer.MAX_VALUE);
        if (meta.pages() < Format.FIRST_PAGE || meta.pages() > pagesMax) {
            throw new BoltDamagedException(0, "the meta page claims " + meta.pages()
                    + " pages, but the file has " + pagesMax);
        }
        return new BoltReader(file, meta);
    }

    private static Optional<Meta> meta(FileChannel file, long at, long fileBytes)
            throws IOException {
        int bytes = Format.PAGE_HEADER_BYTES + Format.META_BYTES;
        if (at + bytes > fileBytes) {
            return Optional.empty();
        }
        ByteBuffer page = Format.allocate(bytes);
        return readFully(file, at, page) ? Meta.decode(page.flip()) : Optional.empty();
    }

    private static boolean readFully(FileChannel file, long at, ByteBuffer into)
            throws IOException {
        long from = at;
        while (into.hasRemaining()) {
            int read = file.read(into, from);
            if (read < 0) {
                return false;
            }
            from += read;
        }
        return true;
    }

    /**
     * Passes the whole content to {@code visitor}.
     *
     * @throws BoltDamagedException if the file is damaged; ignore the content that was passed
     *     before
     */
    public void read(BoltVisitor visitor) throws IOException {
        read(_ -> true, visitor);
    }

    /**
     * Passes the {@code wanted} buckets to {@code visitor}, by name. Does not read the rows of
     * other buckets.
     *
     * @throws BoltDamagedException like {@link #read(BoltVisitor)}
     */
    public void read(Predicate<String> wanted, BoltVisitor visitor) throws IOException {
        seen.clear();
        lastKey = null;
        walk(meta.root(), 0, (leaf, element) -> {
            if (!leaf.isBucket(element)) {
                throw new BoltDamagedException(leaf.id(),
                        "element " + element + " of the root is not a bucket");
            }
            String name = StandardCharsets.ISO_8859_1.decode(leaf.key(element)).toString();
            if (wanted.test(name)) {
                visitor.bucket(name);
                bucket(leaf, element, visitor);
            }
        });
    }

    private void bucket(Node in, int element, BoltVisitor visitor) throws IOException {
        ByteBuffer value = in.value(element).order(in.bytes().order());
        if (value.remaining() < Format.BUCKET_BYTES) {
            throw new BoltDamagedException(in.id(), "the bucket in element " + element + " has "
                    + value.remaining() + " bytes, but needs at least " + Format.BUCKET_BYTES);
        }
        lastKey = null;
        Elements rows = (leaf, row) -> {
            if (leaf.isBucket(row)) {
                throw new BoltDamagedException(leaf.id(),
                        "element " + row
                                + " is a nested bucket, which etcd's databases do not have");
            }
            visitor.row(leaf.key(row), leaf.value(row));
        };
        long root = value.getLong(0);
        if (root != 0) {
            walk(root, 0, rows);
            return;
        }
        Node inlined = Node.of(in.id(), value.slice(Format.BUCKET_BYTES,
                value.remaining() - Format.BUCKET_BYTES).order(value.order()));
        if (!inlined.isLeaf()) {
            throw new BoltDamagedException(in.id(), "an inline bucket is not a leaf page");
        }
        leaf(inlined, rows);
    }

    private void walk(long id, int depth, Elements elements) throws IOException {
        if (depth > DEPTH_MAX) {
            throw new BoltDamagedException(id,
                    "the B+tree is more than " + DEPTH_MAX + " levels deep");
        }
        Node node = load(id);
        if (node.isLeaf()) {
            leaf(node, elements);
            return;
        }
        for (int i = 0; i < node.count(); i++) {
            walk(node.child(i), depth + 1, elements);
        }
    }

    private void leaf(Node node, Elements elements) throws IOException {
        for (int i = 0; i < node.count(); i++) {
            ByteBuffer key = node.key(i);
            if (lastKey != null && Format.compare(lastKey, key) >= 0) {
                throw new BoltDamagedException(node.id(),
                        "the key of element " + i + " is out of order");
            }
            elements.element(node, i);
            lastKey = key;
        }
    }

    private Node load(long id) throws IOException {
        if (id < Format.FIRST_PAGE || id >= meta.pages()) {
            throw new BoltDamagedException(id,
                    "the tree refers to this page, but valid page numbers are " + Format.FIRST_PAGE
                            + " to " + (meta.pages() - 1));
        }
        ByteBuffer page = Format.allocate(meta.pageBytes());
        read(id, id * meta.pageBytes(), page);
        if (page.getLong(0) != id) {
            throw new BoltDamagedException(id,
                    "the page header has the wrong page number " + page.getLong(0));
        }
        long overflow = Integer.toUnsignedLong(page.getInt(12));
        long bytes = (overflow + 1) * meta.pageBytes();
        if (id + overflow >= meta.pages() || bytes > Format.RUN_BYTES_MAX) {
            throw new BoltDamagedException(id,
                    "the page's " + overflow
                            + " overflow pages exceed a limit. The database has only "
                            + meta.pages()
                            + " pages. A page and its overflow pages may total at most "
                            + Format.RUN_BYTES_MAX + " bytes");
        }
        for (long one = id; one <= id + overflow; one++) {
            if (seen.get((int) one)) {
                throw new BoltDamagedException(one, "the page is used more than once");
            }
            seen.set((int) one);
        }
        if (overflow == 0) {
            return Node.of(id, page.clear());
        }
        ByteBuffer run = Format.allocate((int) bytes).put(page.clear());
        read(id, (id + 1) * meta.pageBytes(), run);
        return Node.of(id, run.clear());
    }

    private void read(long id, long at, ByteBuffer into) throws IOException {
        if (!readFully(file, at, into)) {
            throw new BoltDamagedException(id,
                    "the database file is truncated: it ends before the end of this page");
        }
    }
}
