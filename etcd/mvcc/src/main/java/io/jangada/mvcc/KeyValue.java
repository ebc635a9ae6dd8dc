// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;

/**
 * A key with its value, revisions, version and lease. Immutable.
 *
 * <p>For a deletion, it only has the key and the revision of the deletion. The encoding is etcd's
 * {@code mvccpb.KeyValue}, byte for byte, because the store's hashes include it.
 *
 * @param key the key, never empty
 * @param createRevision the revision that created the key
 * @param modRevision the revision of the last change
 * @param version 1 at the creation, and one more after each put
 * @param value the value
 * @param lease the ID of the key's lease; 0 for none
 */
public record KeyValue(ByteString key, long createRevision, long modRevision, long version,
        ByteString value, long lease) {

    private static final int KEY = 1;
    private static final int CREATE_REVISION = 2;
    private static final int MOD_REVISION = 3;
    private static final int VERSION = 4;
    private static final int VALUE = 5;
    private static final int LEASE = 6;

    /** The key-value that describes the deletion of {@code key} at {@code revision}. */
    public static KeyValue deleted(ByteString key, long revision) {
        return new KeyValue(key, 0, revision, 0, ByteString.EMPTY, 0);
    }

    /**
     * This key-value without value and lease, like an entry of etcd's index. It does not keep the
     * value's bytes in memory.
     */
    public KeyValue keyOnly() {
        return value.isEmpty() && lease == 0
                ? this
                : new KeyValue(key, createRevision, modRevision, version, ByteString.EMPTY, 0);
    }

    /** Encodes this as {@code mvccpb.KeyValue}; fields that are 0 or empty are left out. */
    public ByteString encode() {
        byte[] bytes = new byte[encodedBytes()];
        CodedOutputStream out = CodedOutputStream.newInstance(bytes);
        try {
            writeTo(out);
            out.checkNoSpaceLeft();
        } catch (IOException impossible) {
            throw new IllegalStateException(
                    "internal error: cannot encode a key-value pair; please report this bug",
                    impossible);
        }
        return UnsafeByteOperations.unsafeWrap(bytes);
    }

    /**
     * Writes the {@linkplain #encode encoding} to {@code out}. Its length is {@link #encodedBytes}.
     */
    public void writeTo(CodedOutputStream out) throws IOException {
        writeBytes(out, KEY, key);
        writeNumber(out, CREATE_REVISION, createRevision);
        writeNumber(out, MOD_REVISION, modRevision);
        writeNumber(out, VERSION, version);
        writeBytes(out, VALUE, value);
        writeNumber(out, LEASE, lease);
    }

    /** The size of the {@linkplain #encode encoding}. */
    public int encodedBytes() {
        return bytesSize(KEY, key) + numberSize(CREATE_REVISION, createRevision)
                + numberSize(MOD_REVISION, modRevision) + numberSize(VERSION, version)
                + bytesSize(VALUE, value) + numberSize(LEASE, lease);
    }

    /**
     * Decodes a key-value. The value may share the given bytes. The key never does, because callers
     * often keep it without the value.
     *
     * @throws CorruptStoreException if {@code bytes} are not such an encoding
     */
    public static KeyValue decode(ByteString bytes) {
        CodedInputStream in = bytes.newCodedInput();
        ByteString key = ByteString.EMPTY;
        ByteString value = ByteString.EMPTY;
        long[] numbers = new long[LEASE + 1];
        try {
            for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
                int field = tag >>> 3;
                switch (field) {
                    case KEY -> key = in.readBytes();
                    case VALUE -> {
                        in.enableAliasing(true);
                        value = in.readBytes();
                        in.enableAliasing(false);
                    }
                    case CREATE_REVISION, MOD_REVISION, VERSION, LEASE ->
                        numbers[field] = in.readInt64();
                    default -> in.skipField(tag);
                }
            }
        } catch (IOException malformed) {
            throw new CorruptStoreException(
                    "cannot decode a key-value pair of " + bytes.size() + " bytes", malformed);
        }
        return new KeyValue(key, numbers[CREATE_REVISION], numbers[MOD_REVISION],
                numbers[VERSION], value, numbers[LEASE]);
    }

    private static int bytesSize(int field, ByteString bytes) {
        return bytes.isEmpty() ? 0 : CodedOutputStream.computeBytesSize(field, bytes);
    }

    private static int numberSize(int field, long number) {
        return number == 0 ? 0 : CodedOutputStream.computeInt64Size(field, number);
    }

    private static void writeBytes(CodedOutputStream out, int field, ByteString bytes)
            throws IOException {
        if (!bytes.isEmpty()) {
            out.writeBytes(field, bytes);
        }
    }

    private static void writeNumber(CodedOutputStream out, int field, long number)
            throws IOException {
        if (number != 0) {
            out.writeInt64(field, number);
        }
    }
}
