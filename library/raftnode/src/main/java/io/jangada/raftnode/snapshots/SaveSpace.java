// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import java.nio.file.Path;
import java.util.function.Predicate;

/**
 * The disk space that a save needs. Immutable.
 *
 * @param bytes the size of all its files
 * @param copiedBytes the files that a load copies
 * @param growthBytes those of them that the working copy now shares with the save, so that a load takes their space for good
 * @param unsharedBytes the files that only the save has, so that its deletion frees their space
 * @param streamBytes its size as a stream
 * @param unlinkedBytes what a load adds, because it gives each name of a changing file its own copy
 */
record SaveSpace(long bytes, long copiedBytes, long growthBytes, long unsharedBytes,
        long streamBytes, long unlinkedBytes) {

    static final SaveSpace NONE = new SaveSpace(0, 0, 0, 0, 0, 0);

    static SaveSpace of(FileTree tree, Listing now, Predicate<Path> neverChanges) {
        Predicate<String> isCopied = Predicate.not(tree.linkable(neverChanges, now)::contains);
        FileTree loaded = tree.forLoad(neverChanges);
        return new SaveSpace(tree.bytes(_ -> true), loaded.bytes(isCopied),
                loaded.bytes(isCopied.and(now::isShared)),
                tree.bytes(name -> !now.isShared(name)),
                tree.items().stream().mapToLong(Manifest.Item::bytes).sum(),
                loaded.bytes(_ -> true) - tree.bytes(_ -> true));
    }

    /** The free space for the copies of a successor's load. This save is deleted before that load. */
    long toLoadSuccessor(long successorCopiedBytes) {
        return Math.max(0, successorCopiedBytes - unsharedBytes);
    }

    /** The free space for a recovery in place. It loads this save, writes a stream, unpacks that, and loads the result. */
    long toRecover() {
        return growthBytes + streamBytes + bytes + 2 * unlinkedBytes;
    }

    /** Says that the free space is not enough for {@code purpose}. */
    static String shortage(String purpose, long neededBytes, long freeBytes) {
        return "the member needs " + neededBytes + " bytes of free disk space to " + purpose
                + ", but has " + freeBytes
                + ": free or add " + (neededBytes - freeBytes) + " bytes";
    }
}
