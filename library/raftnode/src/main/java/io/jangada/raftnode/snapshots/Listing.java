// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** What a state's directory on the real file system has held at one moment, by the names of a {@link FileTree}. Immutable. */
final class Listing {
    static final Listing EMPTY = new Listing(new TreeMap<>());

    /** @param linkCount the number of the file's names; unlimited if the file system does not tell */
    private record Found(BasicFileAttributes attributes, int linkCount) {}

    private final SortedMap<String, Found> found;
    /** By file, the number of its names in this directory. */
    private final Map<Object, Integer> nameCounts = new HashMap<>();

    private Listing(SortedMap<String, Found> found) {
        this.found = found;
        found.keySet().forEach(name -> nameCounts.merge(identity(name), 1, Integer::sum));
    }

    /** Lists {@code state}, without the files that vanish meanwhile. Blocks. */
    static Listing of(Path state) throws IOException {
        SortedMap<String, Found> found = new TreeMap<>();
        add(state, "state", found);
        return new Listing(found);
    }

    private static void add(Path path, String name, Map<String, Found> found) throws IOException {
        try {
            var attributes = Files.readAttributes(path, BasicFileAttributes.class,
                    LinkOption.NOFOLLOW_LINKS);
            found.put(attributes.isDirectory() ? name + "/" : name,
                    new Found(attributes, linkCount(path)));
            Manifest.checkCount(found.size());
            if (attributes.isDirectory()) {
                try (Stream<Path> children = Files.list(path)) {
                    for (Path child : children.toList()) {
                        add(child, name + "/" + child.getFileName(), found);
                    }
                }
            }
        } catch (NoSuchFileException _) {
            found.remove(name + "/");
        } catch (UncheckedIOException failed) {
            throw failed.getCause();
        }
    }

    private static int linkCount(Path path) throws IOException {
        return path.getFileSystem().supportedFileAttributeViews().contains("unix")
                ? (Integer) Files.getAttribute(path, "unix:nlink", LinkOption.NOFOLLOW_LINKS)
                : Integer.MAX_VALUE;
    }

    /** The items of a save, without checksums. Checks the limits. {@code sessionsBytes} is 0 without that file. */
    List<Manifest.Item> items(long sessionsBytes) throws IOException {
        List<Manifest.Item> items = new ArrayList<>();
        if (sessionsBytes > 0) {
            items.add(new Manifest.Item(FileTree.SESSIONS, sessionsBytes, 0));
        }
        Map<Object, Manifest.Item> originals = new HashMap<>();
        for (String name : found.keySet()) {
            if (!attributes(name).isDirectory() && !attributes(name).isRegularFile()) {
                throw TreeNames.refusal(name,
                        "the path is a symbolic link or a special file; use a hard link or a copy");
            }
            items.add(originals
                    .computeIfAbsent(identity(name),
                            _ -> new Manifest.Item(name, bytes(name), 0))
                    .linkedAs(name));
        }
        Manifest.checkCount(items.size());
        TreeNames.check(items);
        return items;
    }

    Set<String> names() {
        return Collections.unmodifiableSet(found.keySet());
    }

    /** The size of a file; 0 for a directory, and -1 if the name is missing. */
    long bytes(String name) {
        if (!found.containsKey(name)) {
            return -1;
        }
        return attributes(name).isDirectory() ? 0 : attributes(name).size();
    }

    /** A value that is equal for the hard links of one file, where the file system tells that. */
    Object identity(String name) {
        Object key = attributes(name).isRegularFile() ? attributes(name).fileKey() : null;
        return key == null || requireNonNull(found.get(name)).linkCount() == 1
                ? attributes(name)
                : key;
    }

    /** Whether the file may have another name outside this directory. */
    boolean isShared(String name) {
        Found file = found.get(name);
        return file != null && file.attributes().isRegularFile()
                && file.linkCount() > nameCounts.getOrDefault(identity(name), 0);
    }

    /** Whether the directory has neither a byte nor a link to one of the application's files. */
    boolean isBlank() {
        return names().stream().noneMatch(name -> bytes(name) > 0 || isShared(name));
    }

    /** Whether somebody has written to the file since {@code before}, without changing its size. */
    boolean isOverwrittenSince(Listing before, String name) {
        return bytes(name) > 0 && bytes(name) == before.bytes(name)
                && !attributes(name).lastModifiedTime()
                        .equals(before.attributes(name).lastModifiedTime());
    }

    /** A file that is new since {@code before}, or has grown although it is not shared. */
    Optional<String> additionSince(Listing before) {
        return names().stream().filter(name -> before.bytes(name) < 0
                || (bytes(name) > before.bytes(name) && !before.isShared(name) && !isShared(name)))
                .findFirst();
    }

    /**
     * Links each shared file of this listing of {@code save} into {@code pins}, and lists those. While a pin exists, the file system
     * cannot give the file's identity to a new file. Blocks.
     */
    Listing pinShared(Path save, Path pins) throws IOException {
        Files.createDirectory(pins);
        int count = 0;
        for (String name : names()) {
            if (isShared(name) && attributes(name).fileKey() != null) {
                try {
                    Files.createLink(pins.resolve(Integer.toString(count++)), save.resolve(name));
                } catch (NoSuchFileException _) {
                    // The application's thread no longer needs it.
                }
            }
        }
        return of(pins);
    }

    /** This listing, but each shared file has the size that it had among the {@code pins}. */
    Listing withSizesOf(Listing pins) {
        Map<Object, Found> shared = new HashMap<>();
        pins.found.forEach((name, file) -> {
            // A file with only its pin and its name in the save has just replaced the shared one.
            if (pins.isShared(name) && file.linkCount() > 2) {
                shared.put(file.attributes().fileKey(), file);
            }
        });
        SortedMap<String, Found> merged = new TreeMap<>(found);
        merged.replaceAll((_, file) -> shared.getOrDefault(file.attributes().fileKey(), file));
        return new Listing(merged);
    }

    private BasicFileAttributes attributes(String name) {
        return requireNonNull(found.get(name)).attributes();
    }
}
