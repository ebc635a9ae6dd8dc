// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import io.jangada.raftnode.AppliedState;
import io.jangada.wal.disk.Disk;
import io.jangada.wal.disk.DiskFile;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

/**
 * A {@link FileTree} as one stream: a manifest, and the content of each name. So a hard link repeats its content, as release 0.5.0 expects.
 * The stream's container has the owner and the position, which differ after an export. The methods block.
 */
public final class TreeStream {
    private static final Logger LOGGER = System.getLogger(TreeStream.class.getName());

    private TreeStream() {}

    /** Writes an application's {@code directory}, which it only reads. */
    public static void writeDirectory(Path directory, OutputStream out) throws IOException {
        if (!Files.isDirectory(directory)) {
            throw new NoSuchFileException(directory.toString(), null,
                    "the initial state is not a directory that this process can read");
        }
        try {
            Path state = directory.toRealPath();
            List<Manifest.Item> items = Listing.of(state).items(0);
            if (items.size() == 1) {
                LOGGER.log(Level.WARNING,
                        "the directory with the initial state is empty. When the group starts, your DirectoryState"
                                + " will lose any data that it already has directory="
                                + directory);
            }
            write(new FileTree(FileTree.REAL_DISK, state, items, false).withChecksums(() -> false),
                    out);
            if (!Listing.of(state).items(0).equals(items)) {
                throw new InvalidFilesException("the initial state in " + directory
                        + " changed while the host was reading it: stop the program that writes there");
            }
        } catch (FileSystemException failed) {
            throw new IOException(
                    "the host cannot copy the initial state from " + directory + ": " + failed,
                    failed);
        }
    }

    static void write(FileTree tree, OutputStream out) throws IOException {
        out.write(new Manifest(0, 0, AppliedState.NONE, tree.items(), true).encode().toByteArray());
        for (Manifest.Item item : tree.items()) {
            tree.read(item, (piece, _) -> out.write(piece.array(), piece.arrayOffset(),
                    piece.limit()));
        }
    }

    /** Unpacks and verifies a stream. */
    static FileTree read(InputStream in, Disk disk, Path directory) throws IOException {
        FileTree tree = FileTree.in(disk, directory, readManifest(new DataInputStream(in)).files());
        for (Manifest.Item item : tree.items()) {
            if (item.isDirectory()) {
                disk.createDirectories(tree.path(item.name()));
            } else if (tree.maybeLinkToOriginal(item)) {
                item.verify(FileTree.pump(item, in, FileTree.Pieces.DROPPED));
            } else {
                try (DiskFile file = disk.create(tree.path(item.name()))) {
                    item.verify(FileTree.pump(item, in, file::write));
                }
            }
        }
        if (in.read() >= 0) {
            throw new InvalidFilesException(
                    "the snapshot is malformed: it has extra bytes after its last file");
        }
        return tree;
    }

    private static Manifest readManifest(DataInputStream in) throws IOException {
        try {
            byte[] encoded = new byte[Manifest.checkSize(in.readInt())];
            ByteBuffer.wrap(encoded).putInt(encoded.length);
            in.readFully(encoded, Integer.BYTES, encoded.length - Integer.BYTES);
            return Manifest.decode(encoded, true);
        } catch (InvalidFilesException | EOFException e) {
            throw new InvalidFilesException(
                    "the snapshot is corrupt, or was not written by a DirectoryStateMachine: " + e);
        }
    }
}
