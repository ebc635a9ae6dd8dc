// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.etcdfiles;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.jangada.api.mvcc.KeyValue;
import io.jangada.bbolt.BoltVisitor;
import io.jangada.server.backup.SnapshotStatus;
import io.netty.util.collection.LongObjectHashMap;
import io.netty.util.collection.LongObjectMap;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

/** Counts and hashes the rows of a database. */
final class StatusVisitor implements BoltVisitor {
    private static final int REVISION_BYTES = 17;
    private static final int KEY_TAG = KeyValue.KEY_FIELD_NUMBER << 3
            | WireFormat.WIRETYPE_LENGTH_DELIMITED;
    private static final long FNV_BASIS = 0xcbf29ce484222325L;
    private static final long FNV_PRIME = 0x100000001b3L;
    private static final float LOAD_FACTOR = 0.75f;

    private final CRC32C hash = new CRC32C();
    /** The 64-bit hashes of the existing keys, which suffice to distinguish ten million. Those take 200 MB; a HashSet takes 630 MB. */
    private final LongObjectMap<Boolean> keys = new LongObjectHashMap<>(
            LongObjectHashMap.DEFAULT_CAPACITY, LOAD_FACTOR);
    private String current = "";
    private String version = "";
    private long revision;
    private long rows;

    @Override
    public void bucket(String name) {
        current = name;
        hash.update(name.getBytes(StandardCharsets.ISO_8859_1));
    }

    @Override
    public void row(ByteBuffer key, ByteBuffer value) throws IOException {
        hash.update(key.duplicate());
        hash.update(value.duplicate());
        rows++;
        if (current.equals(Buckets.KEY) && key.remaining() >= Long.BYTES) {
            revision = key.getLong(key.position());
            if (key.remaining() > REVISION_BYTES) { // Only a tombstone has a longer key.
                keys.remove(hashOfKey(value));
            } else {
                keys.put(hashOfKey(value), Boolean.TRUE);
            }
        } else if (current.equals(Buckets.META)
                && StandardCharsets.UTF_8.decode(key.duplicate())
                        .toString().equals(Buckets.STORAGE_VERSION)) {
            version = StandardCharsets.UTF_8.decode(value.duplicate()).toString();
        }
    }

    /* FNV-1a of the key alone. The value may be large and is skipped. */
    private static long hashOfKey(ByteBuffer keyValue) throws IOException {
        CodedInputStream fields = CodedInputStream.newInstance(keyValue.duplicate());
        long result = FNV_BASIS;
        for (int tag = fields.readTag(); tag != 0; tag = fields.readTag()) {
            if (tag == KEY_TAG) {
                for (byte one : fields.readByteArray()) {
                    result = (result ^ (one & 0xff)) * FNV_PRIME;
                }
                return result;
            }
            fields.skipField(tag);
        }
        return result;
    }

    SnapshotStatus status(long bytes) {
        return new SnapshotStatus(hash.getValue(), revision, rows, bytes, keys.size(), version);
    }
}
