// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.bbolt;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Builds a bucket's tree while rows are added. Each level has one open node, beginning with the
 * leaf. A full node is written, and the node above it gets an element for it. This needs memory for
 * one node on each level, regardless of the number of rows. A leaf has at most 64 KiB before its
 * last row.
 *
 * <p>A branch never has a single child, because bbolt does not expect that when it merges pages. So
 * a full branch is written without its last child, which begins the next branch. Belongs to its
 * writer.
 */
final class Tree {
    private static final int CHILDREN_WRITTEN_MIN = 3;
    /**
     * A leaf takes overflow pages until it has this many used bytes for each free byte. If every
     * leaf had only one page, rows of 2 KiB would leave half of the file empty.
     */
    private static final int USED_PER_FREE_BYTE = 16;

    private final PageSink pages;
    private final List<Level> levels = new ArrayList<>();

    /** A row of a leaf, or a child page of a branch. */
    private record Element(int flags, ByteBuffer key, ByteBuffer value, long child) {
        int bytes(boolean isLeaf) {
            return Format.ELEMENT_BYTES + key.remaining() + (isLeaf ? value.remaining() : 0);
        }
    }

    private static final class Level {
        private final boolean isLeaf;
        private final List<Element> elements = new ArrayList<>();
        private int bytes = Format.PAGE_HEADER_BYTES;

        Level(boolean isLeaf) {
            this.isLeaf = isLeaf;
        }

        void add(Element element) {
            elements.add(element);
            bytes += element.bytes(isLeaf);
        }

        boolean isFullFor(Element element) {
            if (!isLeaf) {
                return bytes + element.bytes(false) > PageSink.PAGE_BYTES
                        && elements.size() >= CHILDREN_WRITTEN_MIN;
            }
            int freeBytes = PageSink.pages(bytes) * PageSink.PAGE_BYTES - bytes;
            return element.bytes(true) > freeBytes && freeBytes <= bytes / USED_PER_FREE_BYTE;
        }
    }

    Tree(PageSink pages) {
        this.pages = pages;
        levels.add(new Level(true));
    }

    /**
     * Adds a row, whose key must follow all others. Keeps the buffers until the row's page is
     * written.
     */
    void add(int flags, ByteBuffer key, ByteBuffer value) throws IOException {
        add(0, new Element(flags, key, value, 0));
    }

    private void add(int level, Element element) throws IOException {
        Level open = levels.get(level);
        if (open.isFullFor(element)) {
            Element kept = open.isLeaf ? null : open.elements.removeLast();
            raise(level);
            if (kept != null) {
                open.add(kept);
            }
        }
        open.add(element);
    }

    /**
     * Writes the open node of {@code level}, adds it to the level above, and starts an empty node.
     */
    private void raise(int level) throws IOException {
        ByteBuffer first = levels.get(level).elements.getFirst().key;
        long page = write(levels.get(level));
        if (level + 1 == levels.size()) {
            levels.add(new Level(false));
        }
        add(level + 1, new Element(0, first, ByteBuffer.allocate(0), page));
    }

    /** Writes the open nodes. Returns the root page. */
    long finish() throws IOException {
        int top = 0;
        for (; top + 1 < levels.size(); top++) {
            raise(top);
        }
        return write(levels.get(top));
    }

    private long write(Level level) throws IOException {
        int bytes = Format.PAGE_HEADER_BYTES;
        for (Element element : level.elements) {
            bytes += element.bytes(level.isLeaf);
        }
        long page = pages.nextPage();
        int content = Format.PAGE_HEADER_BYTES + level.elements.size() * Format.ELEMENT_BYTES;
        ByteBuffer head = Format.allocate(content);
        head.putLong(page).putShort((short) (level.isLeaf ? Format.LEAF : Format.BRANCH))
                .putShort((short) level.elements.size()).putInt(PageSink.pages(bytes) - 1);
        for (Element element : level.elements) {
            int position = content - head.position();
            if (level.isLeaf) {
                head.putInt(element.flags).putInt(position).putInt(element.key.remaining())
                        .putInt(element.value.remaining());
            } else {
                head.putInt(position).putInt(element.key.remaining()).putLong(element.child);
            }
            content += element.bytes(level.isLeaf) - Format.ELEMENT_BYTES;
        }
        pages.write(head.flip());
        for (Element element : level.elements) {
            pages.write(element.key);
            if (level.isLeaf) {
                pages.write(element.value);
            }
        }
        pages.endPage();
        level.elements.clear();
        level.bytes = Format.PAGE_HEADER_BYTES;
        return page;
    }
}
