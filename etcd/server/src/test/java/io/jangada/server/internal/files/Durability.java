// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.files;

import java.io.IOException;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.CopyOption;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Knows which part of a real folder would survive a power cut. A file's content is durable after its force. A name is durable after the
 * force of its directory, and a rename after the force of either directory (fsync(2)). Files that this class has not seen being created
 * count as durable: those from before, and those of RocksDB. Each directory at the top of the folder is a disk of its own. For one thread.
 */
final class Durability {
    private final Path folder;
    private final Node top = new Node(true);
    private final List<Node> nodes = new ArrayList<>();

    private record Place(Node directory, String name) {}

    /** A file or directory, under whatever name. */
    final class Node {
        private final boolean isDirectory;
        /** Null if the node is deleted. */
        private @Nullable Place place;
        private @Nullable Place durablePlace;
        /** The durable content, if it is not that of the real file. */
        private byte @Nullable [] forced;
        private int writes;
        private int forcedWrites;

        private Node(boolean isDirectory) {
            this.isDirectory = isDirectory;
        }

        /** The real path. */
        Path path() {
            return place == null ? folder : place.directory().path().resolve(place.name());
        }

        void beforeWrite() throws IOException {
            keepForced();
            writes++;
        }

        private void keepForced() throws IOException {
            if (!isDirectory && forced == null) {
                forced = Files.readAllBytes(path());
            }
        }

        private boolean isIn(Node directory) {
            return Stream.of(place, durablePlace)
                    .anyMatch(one -> one != null && one.directory().equals(directory));
        }
    }

    Durability(Path folder) {
        this.folder = folder;
    }

    /** The node of an existing path. */
    Node find(Path path) {
        if (path.equals(folder)) {
            return top;
        }
        return at(place(path)).orElseGet(() -> {
            Node found = created(path);
            found.durablePlace = found.place;
            return found;
        });
    }

    private Place place(Path path) {
        return new Place(find(Objects.requireNonNull(path.getParent(), "outside of the folder")),
                String.valueOf(path.getFileName()));
    }

    private Optional<Node> at(Place place) {
        return nodes.stream().filter(node -> place.equals(node.place)).findAny();
    }

    /** Notes a new file or directory. */
    Node created(Path path) {
        Node node = new Node(Files.isDirectory(path));
        node.place = place(path);
        nodes.add(node);
        return node;
    }

    /** Deletes the real file or directory. */
    void delete(Path path) throws IOException {
        WindowsRules.checkRemoval(path);
        Node node = leaving(path);
        Files.delete(path);
        node.place = null;
    }

    /** Renames the real file or directory. */
    void rename(Path from, Path to, CopyOption... options) throws IOException {
        if (!folder.relativize(from).getName(0).equals(folder.relativize(to).getName(0))) {
            throw new AtomicMoveNotSupportedException(from.toString(), to.toString(), "EXDEV");
        }
        WindowsRules.checkRename(from, to);
        Node node = leaving(from);
        Optional<Node> replaced = Files.exists(to) ? Optional.of(leaving(to)) : Optional.empty();
        Files.move(from, to, options);
        replaced.ifPresent(one -> one.place = null);
        node.place = place(to);
    }

    private Node leaving(Path path) throws IOException {
        if (!Files.exists(path)) {
            throw new NoSuchFileException(path.toString());
        }
        Node node = find(path);
        node.keepForced();
        return node;
    }

    /** Makes a file's content durable, or the names in a directory. */
    void force(Node forced) {
        forced.forced = null;
        forced.forcedWrites = forced.writes;
        for (Node node : nodes) {
            if (node.isIn(forced)) {
                node.durablePlace = node.place;
            }
        }
    }

    /** What remains if the process is killed now. */
    Image afterKill() throws IOException {
        return image(_ -> true, true);
    }

    /** What remains if the power fails now, and nothing survives without a force. */
    Image afterPowerCut() throws IOException {
        return image(_ -> false, false);
    }

    /** Other results of a power cut: all names survive, or those of one directory, but no content without a force. */
    List<Image> afterPartialPowerCuts() throws IOException {
        List<Image> images = new ArrayList<>(List.of(image(_ -> true, false)));
        for (Node directory : List.copyOf(nodes)) {
            if (nodes.stream().anyMatch(
                    node -> node.isIn(directory)
                            && !Objects.equals(node.place, node.durablePlace))) {
                images.add(image(node -> node.isIn(directory), false));
            }
        }
        return images;
    }

    private Image image(Predicate<Node> keepsName, boolean keepsContent) throws IOException {
        findAll(folder);
        // RocksDB deletes its files unseen.
        nodes.removeIf(node -> node.place != null && !Files.exists(node.path()));
        Image image = new Image();
        add(image, top, Path.of(""), keepsName, keepsContent);
        return image;
    }

    /* Unlike Files.walk, this does not fail if a file vanishes. */
    private void findAll(Path path) throws IOException {
        find(path);
        if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
            try (Stream<Path> all = Files.list(path)) {
                for (Path one : all.toList()) {
                    findAll(one);
                }
            }
        }
    }

    /* A thread of RocksDB deletes obsolete files at any moment. The crash then counts as one after that deletion. */
    private static void copy(Path real, Path to) throws IOException {
        try {
            Files.copy(real, to);
        } catch (NoSuchFileException vanished) {
            if (!real.resolveSibling("").endsWith("db")) {
                throw vanished;
            }
        }
    }

    private void add(Image image, Node directory, Path at, Predicate<Node> keepsName,
            boolean keepsContent) throws IOException {
        for (Node node : nodes) {
            Place place = keepsName.test(node) ? node.place : node.durablePlace;
            if (place == null || !place.directory().equals(directory)) {
                continue;
            }
            Path path = at.resolve(place.name());
            byte[] forced = node.forced;
            if (node.isDirectory) {
                image.add(path, "/", Files::createDirectories);
                add(image, node, path, keepsName, keepsContent);
            } else if (forced != null && !keepsContent) {
                image.add(path, state(forced.length, node.forcedWrites),
                        to -> Files.write(to, forced));
            } else {
                Path real = node.path();
                image.add(path, state(real.toFile().length(), node.writes), to -> copy(real, to));
            }
        }
    }

    private static String state(long bytes, int writes) {
        return " bytes=" + bytes + " writes=" + writes;
    }
}
