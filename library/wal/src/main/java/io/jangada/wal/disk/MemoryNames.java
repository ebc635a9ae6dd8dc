// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal.disk;

import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The file names of a {@link MemoryDisk} in two versions: the visible names, and the durable ones. A list of changes leads from the durable
 * names to the visible ones. Guarded by its disk.
 */
final class MemoryNames {
    private final TreeMap<Path, MemoryNode> names = new TreeMap<>();
    private final TreeMap<Path, MemoryNode> durableNames = new TreeMap<>();
    private final List<NameChange> nameChanges = new ArrayList<>();

    /** One atomic change of names. */
    private record NameChange(Path directory, List<Binding> bindings) {
        boolean spansDirectories() {
            return bindings.stream().anyMatch(one -> !parent(one.path()).equals(directory));
        }
    }

    /** The new meaning of a name; {@code node} is null if the name is removed. */
    private record Binding(Path path, @Nullable MemoryNode node) {}

    boolean exists(Path path) {
        return names.containsKey(path);
    }

    MemoryNode node(Path path) throws NoSuchFileException {
        MemoryNode node = names.get(path);
        if (node == null) {
            throw new NoSuchFileException(path.toString());
        }
        return node;
    }

    List<String> list(Path directory) throws NotDirectoryException {
        refuseFile(directory);
        List<String> found = new ArrayList<>();
        for (Path path : names.keySet()) {
            if (directory.equals(path.getParent())) {
                found.add(String.valueOf(path.getFileName()));
            }
        }
        found.sort(null);
        return List.copyOf(found);
    }

    List<String> listDirectories(Path directory) throws NotDirectoryException {
        refuseFile(directory);
        int depth = directory.getNameCount();
        return names.keySet().stream()
                .filter(path -> path.getNameCount() > depth + 1 && path.startsWith(directory))
                .map(path -> path.getName(depth).toString()).distinct().sorted().toList();
    }

    private void refuseFile(Path directory) throws NotDirectoryException {
        if (exists(directory)) {
            throw new NotDirectoryException(directory.toString());
        }
    }

    boolean hasFilesBelow(Path directory) {
        return names.tailMap(directory, false).keySet().stream()
                .takeWhile(path -> path.toString().startsWith(directory.toString()))
                .anyMatch(path -> path.startsWith(directory));
    }

    long usedBytes() {
        long used = 0;
        for (MemoryNode node : names.values()) {
            used += node.bytes();
        }
        return used;
    }

    MemoryNode create(Path path) throws FileAlreadyExistsException {
        MemoryNode node = new MemoryNode();
        link(node, path);
        return node;
    }

    void link(MemoryNode node, Path path) throws FileAlreadyExistsException {
        if (names.containsKey(path)) {
            throw new FileAlreadyExistsException(path.toString());
        }
        change(new NameChange(parent(path), List.of(new Binding(path, node))));
    }

    void rename(Path from, Path to) throws NoSuchFileException {
        List<Path> files = exists(from) || !hasFilesBelow(from)
                ? List.of(from)
                : names.keySet().stream().filter(path -> path.startsWith(from)).toList();
        List<Binding> bindings = new ArrayList<>();
        for (Path file : files) {
            bindings.add(new Binding(file, null));
            bindings.add(new Binding(to.resolve(from.relativize(file)), node(file)));
        }
        change(new NameChange(parent(to), bindings));
    }

    void delete(Path path) {
        change(new NameChange(parent(path), List.of(new Binding(path, null))));
    }

    private void change(NameChange change) {
        apply(change, names);
        nameChanges.add(change);
    }

    /** Makes the changes in {@code directory} durable. As in a journal, a move from another directory takes all earlier changes along. */
    void sync(Path directory) {
        for (int i = nameChanges.size() - 1; i >= 0; i--) {
            if (nameChanges.get(i).directory().equals(directory)
                    && nameChanges.get(i).spansDirectories()) {
                nameChanges.subList(0, i).forEach(change -> apply(change, durableNames));
                nameChanges.subList(0, i).clear();
                break;
            }
        }
        nameChanges.removeIf(change -> {
            boolean here = change.directory().equals(directory);
            if (here) {
                apply(change, durableNames);
            }
            return here;
        });
    }

    void removeDurably(Path path) throws NoSuchFileException {
        node(path);
        names.remove(path);
        durableNames.remove(path);
    }

    void putDurably(Path path, MemoryNode node) {
        names.put(path, node);
        durableNames.put(path, node);
    }

    /** Loses the unforced sectors and names that {@code tear} does not keep. Asks in the order that {@link Tear} promises. */
    void crash(Tear tear) {
        long nth = 0;
        for (MemoryNode node : nodes()) {
            nth = node.crash(tear, nth);
        }
        for (NameChange change : nameChanges) {
            if (!tear.survives(nth)) {
                break;
            }
            nth++;
            apply(change, durableNames);
        }
        nameChanges.clear();
        names.clear();
        names.putAll(durableNames);
    }

    private List<MemoryNode> nodes() {
        return Stream.concat(names.values().stream(), durableNames.values().stream()).distinct()
                .toList();
    }

    /** A copy of the visible files, in which everything is durable. */
    MemoryNames copy() {
        return of(names, MemoryNode::copy);
    }

    /** A copy that has only the durable names and data. */
    MemoryNames afterCrash() {
        return of(durableNames, MemoryNode::afterCrash);
    }

    private static MemoryNames of(SortedMap<Path, MemoryNode> files,
            UnaryOperator<MemoryNode> made) {
        MemoryNames copy = new MemoryNames();
        copy.names.putAll(files); // This copies one sorted map to another without comparing paths.
        copy.names.replaceAll((_, file) -> made.apply(file));
        copy.durableNames.putAll(copy.names);
        return copy;
    }

    static Path parent(Path path) {
        Path parent = path.getParent();
        if (parent == null) {
            throw new IllegalArgumentException("the path " + path + " has no parent directory");
        }
        return parent;
    }

    private static void apply(NameChange change, Map<Path, MemoryNode> target) {
        for (Binding binding : change.bindings()) {
            if (binding.node() == null) {
                target.remove(binding.path());
            } else {
                target.put(binding.path(), binding.node());
            }
        }
    }
}
