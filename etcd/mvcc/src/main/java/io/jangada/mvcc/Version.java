// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.zip.CRC32C;

/**
 * The content of a row in HISTORY or CURRENT: a change's key-value and its link. Immutable.
 *
 * <p>A row begins with a header of varints: the number of changes; main; sub and type; the distance
 * to the previous main plus one, or 0 without a previous change; and, if there is one, its sub and
 * type. The type is the lowest bit, which is set for a tombstone. The key-value follows and fills
 * the row. For a deletion, it only has the key, as in etcd.
 *
 * <p>If a put's row in HISTORY is long, its row in CURRENT does not repeat the key-value. Instead,
 * it has a zero byte (no key-value begins with one), the length of the key-value (4 bytes), and its
 * create revision, version and lease as varints. The last 4 bytes are the key-value's CRC-32C, XOR
 * that of all the row's other bytes. Rows of earlier program versions end after the length or the
 * varints, and those versions ignore the rest. Readers accept either form for a value of any size.
 *
 * @param link the change and the previous one
 * @param content the key-value's encoding, or the short form that replaces a large one in CURRENT
 */
record Version(Link link, ByteString content) {
    /** The size of the longest header, which has five varints. */
    static final int HEAD_BYTES_MAX = 50;
    /**
     * The maximum size of a put's row that is stored in full in both HISTORY and CURRENT. Reads, hashes and the quota do not depend on it,
     * so a release can change it without migrating data.
     */
    static final int REPEATED_BYTES_MAX = 512;
    private static final byte IN_HISTORY = 0;
    /** The size of the zero and the length, which replace a long key-value. */
    private static final int LENGTH_BYTES = 1 + Integer.BYTES;

    /** The two rows of a change. */
    record Encoded(ByteString history, ByteString current) {}

    /** Encodes the rows for {@code keyValue}. For a deletion, they store only the key. */
    static Encoded encode(Link link, KeyValue keyValue) {
        KeyValue stored = link.id().isPut() ? keyValue : KeyValue.deleted(keyValue.key(), 0);
        byte[] row = new byte[linkBytes(link) + stored.encodedBytes()];
        CodedOutputStream out = CodedOutputStream.newInstance(row);
        try {
            writeLink(link, out);
            stored.writeTo(out);
            out.checkNoSpaceLeft();
        } catch (IOException impossible) {
            throw new IllegalStateException(
                    "internal error: cannot encode a key revision for storage; please report this bug",
                    impossible);
        }
        ByteString history = UnsafeByteOperations.unsafeWrap(row);
        boolean isRepeated = row.length <= REPEATED_BYTES_MAX || !link.id().isPut();
        return new Encoded(history, isRepeated ? history : shortRow(link, keyValue, row));
    }

    /** The row in CURRENT for a long put of {@code keyValue}, whose row in HISTORY is {@code row}. */
    private static ByteString shortRow(Link link, KeyValue keyValue, byte[] row) {
        int linkBytes = linkBytes(link);
        byte[] current = new byte[linkBytes + LENGTH_BYTES
                + CodedOutputStream.computeUInt64SizeNoTag(keyValue.createRevision())
                + CodedOutputStream.computeUInt64SizeNoTag(keyValue.version())
                + CodedOutputStream.computeUInt64SizeNoTag(keyValue.lease()) + Integer.BYTES];
        System.arraycopy(row, 0, current, 0, linkBytes);
        ByteBuffer.wrap(current).put(linkBytes, IN_HISTORY).putInt(linkBytes + 1,
                row.length - linkBytes);
        int numbersAt = linkBytes + LENGTH_BYTES;
        CodedOutputStream out = CodedOutputStream.newInstance(current, numbersAt,
                current.length - numbersAt);
        try {
            out.writeUInt64NoTag(keyValue.createRevision());
            out.writeUInt64NoTag(keyValue.version());
            out.writeUInt64NoTag(keyValue.lease());
            out.writeFixed32NoTag(crc(ByteBuffer.wrap(row, linkBytes, row.length - linkBytes))
                    ^ crc(ByteBuffer.wrap(current, 0, current.length - Integer.BYTES)));
            out.checkNoSpaceLeft();
        } catch (IOException impossible) {
            throw new IllegalStateException(
                    "internal error: cannot encode a key revision for storage; please report this bug",
                    impossible);
        }
        return UnsafeByteOperations.unsafeWrap(current);
    }

    /**
     * The CRC-32C of the key-value that a short {@code row} of CURRENT stands for; empty if the row does not have it. Damage to the row's
     * link or numbers changes the result, so the comparison of members finds it.
     */
    static OptionalInt keyValueCrc(ByteString row) {
        CodedInputStream in = row.newCodedInput();
        try {
            var _ = readLink(in);
            in.skipRawBytes(LENGTH_BYTES);
            for (int numbers = 0; numbers < 3 && !in.isAtEnd(); numbers++) {
                in.readRawVarint64();
            }
            return in.isAtEnd()
                    ? OptionalInt.empty()
                    : OptionalInt
                            .of(crc(row.substring(0, in.getTotalBytesRead()).asReadOnlyByteBuffer())
                                    ^ in.readFixed32());
        } catch (IOException | IllegalArgumentException malformed) {
            throw new CorruptStoreException(
                    "cannot decode a stored key revision of " + row.size() + " bytes", malformed);
        }
    }

    private static int crc(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return (int) crc.getValue();
    }

    /** The size of the encoded {@code link}. The key-value follows it in the row. */
    static int linkBytes(Link link) {
        int bytes = CodedOutputStream.computeUInt64SizeNoTag(link.changes())
                + CodedOutputStream.computeUInt64SizeNoTag(link.id().main())
                + CodedOutputStream.computeUInt64SizeNoTag(subAndType(link.id()))
                + CodedOutputStream.computeUInt64SizeNoTag(stepsBack(link));
        return link.previous().isNone()
                ? bytes
                : bytes + CodedOutputStream.computeUInt64SizeNoTag(subAndType(link.previous()));
    }

    private static void writeLink(Link link, CodedOutputStream out) throws IOException {
        out.writeUInt64NoTag(link.changes());
        out.writeUInt64NoTag(link.id().main());
        out.writeUInt64NoTag(subAndType(link.id()));
        out.writeUInt64NoTag(stepsBack(link));
        if (!link.previous().isNone()) {
            out.writeUInt64NoTag(subAndType(link.previous()));
        }
    }

    /**
     * The distance in revisions to the previous change, plus one; 0 if there is none. The distance
     * itself is 0 if both changes belong to one transaction.
     */
    private static long stepsBack(Link link) {
        ChangeId previous = link.previous();
        return previous.isNone() ? 0 : link.id().main() - previous.main() + 1;
    }

    private static long subAndType(ChangeId id) {
        return id.sub() << 1 | (id.isPut() ? 0 : 1);
    }

    /**
     * Decodes a row. The result shares the bytes.
     *
     * @throws CorruptStoreException if the header is invalid; {@link #keyValue} checks the
     *     key-value
     */
    static Version decode(ByteString row) {
        CodedInputStream in = row.newCodedInput();
        try {
            Link link = readLink(in);
            return new Version(link, row.substring(in.getTotalBytesRead()));
        } catch (IOException | IllegalArgumentException malformed) {
            throw new CorruptStoreException(
                    "cannot decode a stored key revision of " + row.size() + " bytes", malformed);
        }
    }

    /** Whether a row that begins with {@code head} is a put. This is the fastest check of a row. */
    static boolean isPut(ByteString head) {
        int at = 0;
        for (int number = 0; number < 2; number++) { // Skips the number of changes, and main.
            while (at < head.size() && head.byteAt(at) < 0) {
                at++;
            }
            at++;
        }
        if (at >= head.size()) {
            throw new CorruptStoreException(
                    "cannot decode the header of a stored key revision from its first "
                            + head.size()
                            + " bytes");
        }
        return (head.byteAt(at) & 1) == 0;
    }

    /**
     * Decodes the link of a row.
     *
     * @param head the first {@link #HEAD_BYTES_MAX} bytes of the row, or the whole row
     * @throws CorruptStoreException if the header is invalid
     */
    static Link link(ByteString head) {
        try {
            return readLink(head.newCodedInput());
        } catch (IOException | IllegalArgumentException malformed) {
            throw new CorruptStoreException(
                    "cannot decode the header of a stored key revision from its first "
                            + head.size()
                            + " bytes",
                    malformed);
        }
    }

    /**
     * The size of the encoded key-value, wherever it is stored.
     *
     * @throws CorruptStoreException if the row has no key-value and no valid length
     */
    int keyValueBytes() {
        if (!isInHistory()) {
            return content.size();
        }
        if (content.size() < LENGTH_BYTES) {
            throw new CorruptStoreException(
                    "cannot decode a stored key revision of " + content.size() + " bytes");
        }
        int bytes = 0;
        for (int i = 1; i < LENGTH_BYTES; i++) {
            bytes = bytes << Byte.SIZE | Byte.toUnsignedInt(content.byteAt(i));
        }
        return bytes;
    }

    private static Link readLink(CodedInputStream in) throws IOException {
        long changes = in.readRawVarint64();
        long main = in.readRawVarint64();
        ChangeId id = change(main, in.readRawVarint64());
        long back = in.readRawVarint64();
        if (back < 0 || back > main) {
            throw new IllegalArgumentException("corrupt database record at revision " + main
                    + ": the link to the key's previous revision has the invalid value " + back);
        }
        ChangeId previous = back == 0
                ? ChangeId.NONE
                : change(main - back + 1, in.readRawVarint64());
        return new Link(id, changes, previous);
    }

    private static ChangeId change(long main, long subAndType) {
        return new ChangeId(main, subAndType >>> 1,
                (subAndType & 1) == 0 ? EventType.PUT : EventType.DELETE);
    }

    boolean isPut() {
        return link.id().isPut();
    }

    /** Whether the key-value is only in HISTORY. */
    boolean isInHistory() {
        return !content.isEmpty() && content.byteAt(0) == IN_HISTORY;
    }

    /**
     * The key-value of {@code key} without its value, read from the short form that replaces a
     * large key-value; empty if the row lacks those fields.
     */
    Optional<KeyValue> withoutValue(ByteString key) {
        if (!isInHistory() || content.size() <= LENGTH_BYTES) {
            return Optional.empty();
        }
        CodedInputStream in = content.newCodedInput();
        try {
            in.skipRawBytes(LENGTH_BYTES);
            KeyValue stored = new KeyValue(key, in.readRawVarint64(), link.id().main(),
                    in.readRawVarint64(), ByteString.EMPTY, in.readRawVarint64());
            if (!isOfPut(stored)) {
                throw new CorruptStoreException(
                        "the database record of the " + link.id() + " has an invalid"
                                + " create revision or version");
            }
            return Optional.of(stored);
        } catch (IOException malformed) {
            throw new CorruptStoreException(
                    "cannot decode a stored key revision of " + content.size() + " bytes",
                    malformed);
        }
    }

    /**
     * The key-value of a put; for a deletion, the key and the revision.
     *
     * @throws CorruptStoreException if the key-value does not match the header
     */
    KeyValue keyValue() {
        KeyValue stored = KeyValue.decode(content);
        if (stored.key().isEmpty() || !(isPut() ? isOfPut(stored) : isOfDeletion(stored))) {
            throw new CorruptStoreException(
                    "the database record of the " + link.id()
                            + " contains a key-value pair from a different revision: "
                            + stored.modRevision());
        }
        return isPut() ? stored : KeyValue.deleted(stored.key(), link.id().main());
    }

    private boolean isOfPut(KeyValue stored) {
        return stored.modRevision() == link.id().main() && stored.version() >= 1
                && stored.createRevision() >= 1 && stored.createRevision() <= stored.modRevision();
    }

    private static boolean isOfDeletion(KeyValue stored) {
        return stored.modRevision() == 0 && stored.version() == 0;
    }
}
