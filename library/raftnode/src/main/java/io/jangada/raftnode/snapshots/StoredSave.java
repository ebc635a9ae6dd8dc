// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import io.jangada.raft.model.Bytes;
import io.jangada.wal.disk.Disk;
import io.jangada.wal.disk.DiskFile;
import io.jangada.wal.disk.FileDisk;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A save on the host's disk. Immutable. The methods block, except {@link #follows}.
 *
 * @param encoded the encoded manifest
 * @param bytes the size of all files
 * @param first the files when this process first saw them; empty unless the disk is the real file system
 */
record StoredSave(SharedSet set, FileTree tree, Manifest manifest, Bytes encoded, long bytes,
        Listing first) {
    static StoredSave of(Disk disk, SharedSet set, Manifest manifest, Listing first)
            throws IOException {
        return new StoredSave(set, FileTree.in(disk, set.directory(), manifest.files()), manifest,
                manifest.encode(),
                manifest.fileBytes(), first);
    }

    /** Lists the save in {@code directory}. The application can reach only the real file system, so another disk needs no listing. */
    static Listing list(Disk disk, Path directory) throws IOException {
        return disk instanceof FileDisk
                ? Listing.of(directory.resolve(FileTree.STATE))
                : Listing.EMPTY;
    }

    Listing list() throws IOException {
        return list(tree.disk(), set.directory());
    }

    boolean follows(@Nullable StoredSave other) {
        return other == null || set.directory().compareTo(other.set.directory()) > 0;
    }

    /**
     * Makes the files and the draft of the manifest durable. A failure must stop the group: the next save could link the same files, and
     * their second fsync would prove nothing (law 5).
     */
    void force() throws IOException {
        tree.force();
        tree.disk().syncDirectory(set.directory());
        try (DiskFile file = tree.disk().open(FileSets.draftOf(set.directory()))) {
            file.force();
        }
    }

    /** Throws if the directory has more {@code now} than the manifest lists, apart from appends to linked files. */
    void checkComplete(Listing now) throws BadSaveException {
        Map<String, Long> listed = tree.items().stream()
                .collect(Collectors.toMap(Manifest.Item::name, Manifest.Item::bytes));
        Optional<String> late = now.names().stream().filter(name -> !listed.containsKey(name)
                || (manifest.closed().contains(name) && !now.isShared(name)
                        && now.bytes(name) > listed.get(name)))
                .findFirst();
        if (late.isPresent()) {
            throw BadSaveException.lateInLastSave(tree.path(late.get()));
        }
    }

    /** Throws if the manifest or the sessions are gone, which no listing has. */
    void checkOwnFiles() throws IOException {
        for (Path file : List.of(FileSets.manifestOf(set.directory()),
                tree.path(tree.items().getFirst().name()))) {
            if (!file.equals(tree.state()) && !tree.disk().exists(file)) {
                throw new NoSuchFileException(file.toString());
            }
        }
    }

    /** Verifies the files that have shrunk since {@code before}, or have changed without growing. */
    void verifyChanges(Listing before, Listing now) throws IOException {
        for (Manifest.Item item : tree.items()) {
            if (now.bytes(item.name()) < before.bytes(item.name())
                    || now.isOverwrittenSince(before, item.name())) {
                tree.verify(item);
            }
        }
    }
}
