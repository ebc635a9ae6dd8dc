// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.AppliedState;
import io.jangada.wal.internal.Framing;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;

/**
 * The list of a snapshot's files. A transfer has one {@linkplain #PROBE_BYTES unused byte}, the manifest, and the content of the files in
 * the manifest's order. The receiver stores the manifest last, so it also marks the files as complete. Immutable.
 *
 * <p>The offer of the transfer has a marker: {@code files 1} for a set of files, {@code files 2} for a tree, and {@code files 3} for a tree
 * with hard links, whose linked content is sent only once. A receiver that knows the marker skips the unused byte, and asks for offset 1.
 * If it asks for offset 0, the sender aborts, and offers a plain stream.
 *
 * <p>The encoding has its own size, a CRC-32C of the rest, the version, and the components in their order.
 *
 * <p>A tree may have two more parts. The first has the count of its
 * hard links, and the positions of each link and its original in the list. The second is a bit set of the positions in {@code closed}.
 *
 * @param files in the order of their names
 * @param isTree whether the files are a {@link FileTree}, which has its own version
 * @param closed the files that must not grow, because the application had no link to them
 */
record Manifest(long clusterId, long group, AppliedState at, List<Item> files, boolean isTree,
        Set<String> closed) {

    /** The attachment to the addresses in an offer, which says that the snapshot is a set of files of this version. */
    static final Bytes OFFERED = Bytes.utf8("files 1");
    /** The same for a tree. */
    static final Bytes TREE_OFFERED = Bytes.utf8("files 2");
    /** The same for a tree with hard links, whose content the transfer has only once. */
    static final Bytes LINKS_OFFERED = Bytes.utf8("files 3");
    /**
     * A receiver that takes files asks for the content after this position. Any other receiver asks for position 0. So the sender learns
     * that it must send a stream, before it has sent a byte.
     */
    static final int PROBE_BYTES = 1;
    static final int FILES_MAX = 1 << 16;
    static final int BYTES_MAX = 10 << 20;
    private static final int VERSION = 1;
    private static final int TREE_VERSION = 2;
    private static final int HEAD_BYTES = 2 * Integer.BYTES;
    /** The sum of all sizes then fits into a long. */
    private static final long FILE_BYTES_MAX = 1L << 46;
    private static final int NAME_CHARS_MAX = 128;
    /** Names that mean a plain file inside the directory, on every system. */
    private static final Pattern NAME = Pattern
            .compile("(?i)(?!(con|prn|aux|nul|com\\d|lpt\\d)(\\.|$))[\\w.-]*[\\w-]");

    /**
     * A file, with the CRC-32C of its content; or a directory of a tree.
     *
     * @param original the first name of this file in the list; the own name, unless this is a hard link
     */
    record Item(String name, long bytes, int checksum, String original) {
        Item(String name, long bytes, int checksum) {
            this(name, bytes, checksum, name);
        }

        boolean isLink() {
            return !original.equals(name);
        }

        Item linkedAs(String link) {
            return new Item(link, bytes, checksum, original);
        }

        /** The bytes that this name adds to a disk or a transfer. */
        long ownBytes() {
            return isLink() ? 0 : bytes;
        }

        boolean isDirectory() {
            return name.endsWith("/");
        }

        InvalidFilesException truncated() {
            return new InvalidFilesException(
                    "the snapshot's file " + name
                            + " no longer has " + bytes
                            + " bytes, so it changed after the snapshot was taken; the files of a snapshot must never change");
        }

        void verify(CRC32C content) throws IOException {
            if ((int) content.getValue() != checksum) {
                throw new InvalidFilesException("the snapshot's file " + name
                        + " is corrupt or has changed: its checksum does not match");
            }
        }
    }

    Manifest {
        files = List.copyOf(files);
        closed = Set.copyOf(closed);
    }

    Manifest(long clusterId, long group, AppliedState at, List<Item> files, boolean isTree) {
        this(clusterId, group, at, files, isTree, Set.of());
    }

    /** A flat set. */
    Manifest(long clusterId, long group, AppliedState at, List<Item> files) {
        this(clusterId, group, at, files, false);
    }

    /** The attachment in the offer of {@code snapshot}. */
    static Bytes offerOf(SendableSnapshot snapshot) {
        return snapshot instanceof OutgoingFiles files ? files.manifest().offer() : Bytes.EMPTY;
    }

    private Bytes offer() {
        if (!isTree) {
            return OFFERED;
        }
        return files.stream().anyMatch(Item::isLink) ? LINKS_OFFERED : TREE_OFFERED;
    }

    /** Whether the {@code attachment} of an offer stands for files of the wanted kind. */
    static boolean isOffered(Bytes attachment, boolean isTree) {
        return isTree
                ? attachment.equals(TREE_OFFERED) || attachment.equals(LINKS_OFFERED)
                : attachment.equals(OFFERED);
    }

    static void checkCount(int count) throws IOException {
        if (count < 0 || count > FILES_MAX) {
            throw new InvalidFilesException(
                    "a snapshot has " + count + " files; the limit is " + FILES_MAX);
        }
    }

    static void checkName(String name) throws IOException {
        if (name.length() > NAME_CHARS_MAX) {
            throw new InvalidFilesException("a snapshot has a file name of " + name.length()
                    + " characters; the limit is " + NAME_CHARS_MAX);
        }
        if (!NAME.matcher(name).matches()) {
            throw new InvalidFilesException(
                    "a snapshot has the file name \"" + name.replaceAll("\\P{Print}", "?")
                            + "\": use only ASCII letters, digits, '.', '-' and '_',"
                            + " no dot at the end, and no Windows device name such as NUL");
        }
    }

    /** Returns the size of an encoded manifest, if it is within the limits. */
    static int checkSize(long bytes) throws IOException {
        if (bytes <= HEAD_BYTES || bytes > BYTES_MAX) {
            throw new InvalidFilesException("invalid snapshot: its manifest has " + bytes
                    + " bytes, must have between " + (HEAD_BYTES + 1) + " and " + BYTES_MAX);
        }
        return (int) bytes;
    }

    /** The size of all files. */
    long fileBytes() {
        return files.stream().mapToLong(Item::ownBytes).sum();
    }

    Bytes encode() throws IOException {
        ByteArrayOutputStream buffer = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(buffer);
        out.write(new byte[HEAD_BYTES]);
        out.writeInt(isTree ? TREE_VERSION : VERSION);
        out.writeLong(clusterId);
        out.writeLong(group);
        byte[] position = at.encode().toByteArray();
        out.writeInt(position.length);
        out.write(position);
        out.writeInt(files.size());
        for (Item file : files) {
            out.writeUTF(file.name());
            out.writeLong(file.bytes());
            out.writeInt(file.checksum());
        }
        writeTail(out);
        byte[] encoded = buffer.toByteArray();
        ByteBuffer.wrap(encoded).putInt(checkSize(encoded.length)).putInt(checksum(encoded));
        return Bytes.wrap(encoded);
    }

    private void writeTail(DataOutputStream out) throws IOException {
        List<String> names = files.stream().map(Item::name).toList();
        List<Item> links = files.stream().filter(Item::isLink).toList();
        if (!links.isEmpty() || !closed.isEmpty()) {
            out.writeInt(links.size());
        }
        for (Item link : links) {
            out.writeInt(Collections.binarySearch(names, link.name()));
            out.writeInt(Collections.binarySearch(names, link.original()));
        }
        BitSet positions = new BitSet();
        IntStream.range(0, names.size()).filter(i -> closed.contains(names.get(i)))
                .forEach(positions::set);
        out.write(positions.toByteArray());
    }

    /** Decodes and checks a manifest from a peer or from the disk. Its size must have passed {@link #checkSize}. */
    static Manifest decode(byte[] encoded, boolean isTree) throws IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(encoded));
        if (in.readInt() != encoded.length || in.readInt() != checksum(encoded)) {
            throw new InvalidFilesException(
                    "a snapshot's manifest is corrupt: its checksum does not match");
        }
        try {
            int version = in.readInt();
            int wanted = isTree ? TREE_VERSION : VERSION;
            if (version != wanted) {
                throw new IOException(
                        "a snapshot's manifest has version " + version
                                + ", but this member expects version " + wanted
                                + "; check that the same Jangada"
                                + " release and kind of state machine wrote the snapshot");
            }
            long clusterId = in.readLong();
            long group = in.readLong();
            AppliedState at = AppliedState.decode(Bytes.wrap(in.readNBytes(in.readInt())));
            List<Item> files = readFiles(in, isTree);
            return new Manifest(clusterId, group, at, files, isTree,
                    BitSet.valueOf(in.readAllBytes()).get(0, files.size())
                            .stream().mapToObj(i -> files.get(i).name())
                            .collect(Collectors.toSet()));
        } catch (EOFException | IllegalArgumentException e) {
            throw new InvalidFilesException("a snapshot's manifest is malformed: " + e);
        }
    }

    private static List<Item> readFiles(DataInputStream in, boolean isTree) throws IOException {
        int count = in.readInt();
        checkCount(count);
        List<Item> files = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Item file = new Item(in.readUTF(), in.readLong(), in.readInt());
            if (!isTree) {
                checkName(file.name());
            }
            if (i > 0 && file.name().compareTo(files.getLast().name()) <= 0) {
                throw new InvalidFilesException(
                        "malformed snapshot: its manifest lists the file " + file.name()
                                + " twice or out of order");
            }
            if (file.bytes() < 0 || file.bytes() > FILE_BYTES_MAX) {
                throw new InvalidFilesException("the snapshot's file " + file.name() + " has "
                        + file.bytes() + " bytes, must have between 0 and " + FILE_BYTES_MAX);
            }
            files.add(file);
        }
        if (isTree) {
            TreeNames.check(files);
            readLinks(in, files);
        }
        return files;
    }

    private static void readLinks(DataInputStream in, List<Item> files) throws IOException {
        int previous = 0;
        for (int left = in.available() > 0 ? in.readInt() : 0; left > 0; left--) {
            int link = in.readInt();
            int original = in.readInt();
            if (link <= previous || link >= files.size() || original < 0 || original >= link
                    || files.get(link).isDirectory() || files.get(original).isDirectory()) {
                throw new InvalidFilesException(
                        ("a snapshot's manifest is malformed: item %d of %d is a hard link to item %d, but a link"
                                + " must refer to an earlier file")
                                .formatted(link, files.size(), original));
            }
            files.set(link, files.get(original).linkedAs(files.get(link).name()));
            previous = link;
        }
    }

    private static int checksum(byte[] encoded) {
        return Framing.checksum(ByteBuffer.wrap(encoded).position(HEAD_BYTES));
    }
}
