// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.state.SendableSnapshot;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/**
 * The list of a snapshot's files. A transfer has one {@linkplain #PROBE_BYTES unused byte}, the manifest, and the content of the files in
 * the manifest's order. The receiver stores the manifest last, so it also marks the files as complete. Immutable.
 *
 * <p>The encoding has its own size, a CRC-32C of the rest, the version, and the components in their order.
 *
 * @param files in the order of their names
 * @param isTree whether the files are a {@link FileTree}, which has its own version
 */
record Manifest(long clusterId, long group, AppliedState at, List<Item> files, boolean isTree) {

    /** The attachment to the addresses in an offer, which says that the snapshot is a set of files of this version. */
    static final Bytes OFFERED = Bytes.utf8("files 1");
    /** The same for a tree. */
    static final Bytes TREE_OFFERED = Bytes.utf8("files 2");
    /**
     * A receiver that takes files asks for the content after this position. Any other receiver asks for position 0, also one of an earlier
     * release. So the sender learns that it must send a stream, before it has sent a byte.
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

    /** A file, with the CRC-32C of its content; or a directory of a tree. */
    record Item(String name, long bytes, int checksum) {
        boolean isDirectory() {
            return name.endsWith("/");
        }

        InvalidFilesException truncated() {
            return new InvalidFilesException(
                    "the snapshot's file " + name + " no longer has " + bytes + " bytes");
        }

        void verify(CRC32C content) throws IOException {
            if ((int) content.getValue() != checksum) {
                throw new InvalidFilesException("the snapshot's file " + name
                        + " is damaged or has changed: its checksum does not match");
            }
        }
    }

    Manifest {
        files = List.copyOf(files);
    }

    /** A flat set. */
    Manifest(long clusterId, long group, AppliedState at, List<Item> files) {
        this(clusterId, group, at, files, false);
    }

    /** The attachment in the offer of {@code snapshot}. */
    static Bytes offerOf(SendableSnapshot snapshot) {
        return snapshot instanceof OutgoingFiles files ? offer(files.isTree()) : Bytes.EMPTY;
    }

    static Bytes offer(boolean isTree) {
        return isTree ? TREE_OFFERED : OFFERED;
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
                            + " no dot at the end, and no name of a device");
        }
    }

    /** Returns the size of an encoded manifest, if it is within the limits. */
    static int checkSize(long bytes) throws IOException {
        if (bytes <= HEAD_BYTES || bytes > BYTES_MAX) {
            throw new InvalidFilesException("a snapshot's manifest has " + bytes
                    + " bytes, outside of " + (HEAD_BYTES + 1) + " to " + BYTES_MAX);
        }
        return (int) bytes;
    }

    /** The size of all files. */
    long fileBytes() {
        return files.stream().mapToLong(Item::bytes).sum();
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
        byte[] encoded = buffer.toByteArray();
        ByteBuffer.wrap(encoded).putInt(checkSize(encoded.length)).putInt(checksum(encoded));
        return Bytes.wrap(encoded);
    }

    /** Decodes and checks a manifest from a peer or from the disk. Its size must have passed {@link #checkSize}. */
    static Manifest decode(byte[] encoded, boolean isTree) throws IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(encoded));
        if (in.readInt() != encoded.length || in.readInt() != checksum(encoded)) {
            throw new InvalidFilesException(
                    "a snapshot's manifest is damaged: its checksum does not match");
        }
        try {
            int version = in.readInt();
            int wanted = isTree ? TREE_VERSION : VERSION;
            if (version != wanted) {
                throw new IOException(
                        "a snapshot's manifest has version " + version + ", not " + wanted);
            }
            return new Manifest(in.readLong(), in.readLong(),
                    AppliedState.decode(Bytes.wrap(in.readNBytes(in.readInt()))),
                    readFiles(in, isTree), isTree);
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
                        "a snapshot lists the file " + file.name() + " twice or out of order");
            }
            if (file.bytes() < 0 || file.bytes() > FILE_BYTES_MAX) {
                throw new InvalidFilesException("the snapshot's file " + file.name() + " has "
                        + file.bytes() + " bytes, outside of 0 to " + FILE_BYTES_MAX);
            }
            files.add(file);
        }
        if (isTree) {
            TreeNames.check(files);
        }
        return files;
    }

    private static int checksum(byte[] encoded) {
        CRC32C crc = new CRC32C();
        crc.update(encoded, HEAD_BYTES, encoded.length - HEAD_BYTES);
        return (int) crc.getValue();
    }
}
