// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The rules for the names of a {@link FileTree}. Slashes separate the parts, and a directory's name ends with one. Each name adds one plain
 * part to a directory that the list has created before. A tree has no symbolic links, so no name can lead out of it.
 */
final class TreeNames {
    static final int CHARS_MAX = 1_024;

    private TreeNames() {}

    /** Checks items that are in the order of their names. */
    static void check(List<Manifest.Item> items) throws IOException {
        Set<String> directories = new HashSet<>();
        for (Manifest.Item item : items) {
            if (!item.name().equals(FileTree.SESSIONS) && !item.name().equals(FileTree.STATE)) {
                checkInside(item, directories);
            }
            if (item.isDirectory()) {
                directories.add(item.name());
                if (item.bytes() != 0) {
                    throw refusal(item.name(),
                            "a directory must have size 0, but the manifest lists " + item.bytes()
                                    + " bytes");
                }
            }
        }
        if (directories.isEmpty()) {
            throw new InvalidFilesException(
                    "malformed snapshot: it is missing the directory " + FileTree.STATE);
        }
    }

    private static void checkInside(Manifest.Item item, Set<String> directories)
            throws IOException {
        String name = item.name().substring(0, item.name().length() - (item.isDirectory() ? 1 : 0));
        int chars = name.length() - FileTree.STATE.length();
        if (chars > CHARS_MAX) {
            throw new InvalidFilesException(
                    "a snapshot has a path of " + chars + " characters; the limit is " + CHARS_MAX);
        }
        int split = name.lastIndexOf('/') + 1;
        String last = name.substring(split);
        if (!directories.contains(name.substring(0, split))
                || last.chars().allMatch(one -> one == '.')) {
            throw refusal(name, "the path is not inside the snapshot's directories");
        }
        if (last.chars().anyMatch(one -> one == '\\' || Character.isISOControl(one))) {
            throw refusal(name, "file names must not contain backslashes or control characters");
        }
        try {
            Path _ = Path.of(name);
        } catch (InvalidPathException e) {
            throw refusal(name, "the operating system or its locale does not allow this name: "
                    + e.getReason());
        }
    }

    static InvalidFilesException refusal(String name, String why) {
        return new InvalidFilesException(
                "a snapshot has the invalid path \"" + name.replaceAll("\\p{Cc}", "?") + "\": "
                        + why);
    }
}
