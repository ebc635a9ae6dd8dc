// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** The files and directories that a crash leaves in a folder. It may refer to the real files, so use it before they change. */
final class Image {
    private final SortedMap<Path, Item> items = new TreeMap<>();

    /** Creates a file or directory at a path. */
    interface Maker {
        void make(Path at) throws IOException;
    }

    private record Item(String state, Maker maker) {}

    /** Adds the relative {@code path}. {@code state} tells apart the contents that the path may have. */
    void add(Path path, String state, Maker maker) {
        items.put(path, new Item(state, maker));
    }

    /** Creates {@code folder} with the content of this image. */
    void writeTo(Path folder) throws IOException {
        Files.createDirectories(folder);
        for (Map.Entry<Path, Item> one : items.entrySet()) {
            one.getValue().maker().make(folder.resolve(one.getKey()));
        }
    }

    /** A line for each path. Images with the same text count as the same. */
    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        items.forEach((path, item) -> text.append(path).append(item.state()).append('\n'));
        return text.toString();
    }
}
