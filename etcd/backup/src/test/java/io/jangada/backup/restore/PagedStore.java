// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.restore;

import io.jangada.backup.destination.Destination;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;

/** A destination in memory that lists its files in pages, as S3 does. Thread-safe. */
final class PagedStore implements Destination {
    private static final int PAGE_FILES = 1_000;

    final NavigableMap<String, byte[]> objects = new ConcurrentSkipListMap<>();
    /** Runs before each read and each listing. */
    volatile Hook hook = _ -> {};
    /** Each download breaks after this many bytes. */
    volatile int downloadBytesMax = Integer.MAX_VALUE;

    interface Hook {
        void before(String name) throws IOException;
    }

    @Override
    public List<String> folders() throws IOException {
        hook.before("");
        return objects.keySet().stream().map(name -> name.substring(0, name.indexOf('/')))
                .distinct().toList();
    }

    @Override
    public Map<String, Long> files(String folder, String after) throws IOException {
        Page page = page(folder, after);
        NavigableMap<String, Long> all = new TreeMap<>(page.sizes());
        while (!page.isLast()) {
            page = page(folder, all.lastKey());
            all.putAll(page.sizes());
        }
        return all;
    }

    @Override
    public Page page(String folder, String after) throws IOException {
        hook.before(folder);
        Map<String, Long> sizes = new HashMap<>();
        var rest = objects.subMap(folder + "/" + after, false, folder + "0", false).entrySet()
                .iterator();
        while (rest.hasNext() && sizes.size() < PAGE_FILES) {
            var file = rest.next();
            sizes.put(file.getKey().substring(folder.length() + 1), (long) file.getValue().length);
        }
        return new Page(sizes, !rest.hasNext());
    }

    @Override
    public InputStream read(String name) throws IOException {
        return read(name, 0);
    }

    @Override
    public InputStream read(String name, long offsetBytes) throws IOException {
        hook.before(name);
        byte[] bytes = objects.get(name);
        if (bytes == null) {
            throw new NoSuchFileException(name);
        }
        int sentBytes = (int) Math.min(downloadBytesMax, bytes.length - offsetBytes);
        return new FilterInputStream(
                new ByteArrayInputStream(bytes, (int) offsetBytes, sentBytes)) {
            @Override
            public int read(byte[] into, int offset, int length) throws IOException {
                if (available() == 0 && offsetBytes + sentBytes < bytes.length) {
                    throw new IOException("connection reset");
                }
                return super.read(into, offset, length);
            }
        };
    }

    @Override
    public void create(String name, Content content) throws IOException {
        var bytes = new ByteArrayOutputStream();
        content.writeTo(bytes);
        objects.put(name, bytes.toByteArray());
    }

    @Override
    public void delete(String name) {
        objects.remove(name);
    }

    @Override
    public void deleteUnfinished(String folder) {}

    @Override
    public void close() {}
}
