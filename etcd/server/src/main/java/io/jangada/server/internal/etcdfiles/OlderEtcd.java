// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.etcdfiles;

import com.google.protobuf.ByteString;
import io.jangada.bbolt.BoltReader;
import io.jangada.bbolt.BoltVisitor;
import io.jangada.bbolt.BoltWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;

/**
 * Copies a snapshot without the versions that make an older etcd refuse it. The formats of 3.5 to 3.7 differ in nothing else, and etcd
 * takes a database without a version for one of 3.5 (etcd: schema.schemaChanges, UnsafeDetectSchemaVersion). Blocks.
 */
public final class OlderEtcd implements BoltVisitor {
    private static final ByteString STORAGE_VERSION = ByteString.copyFromUtf8("storageVersion");
    private static final Set<String> KNOWN_VERSIONS = Set.of("", "3.5.0", "3.6.0", "3.7.0");

    private final BoltWriter out;
    private String bucket = "";

    private OlderEtcd(BoltWriter out) {
        this.out = out;
    }

    /**
     * Writes the copy, with its SHA-256, to the empty file {@code to}.
     *
     * @throws IOException also if the snapshot has a later format
     */
    public static void convert(Path snapshot, Path to) throws IOException {
        try (FileChannel in = FileChannel.open(snapshot);
                FileChannel file = FileChannel.open(to, StandardOpenOption.READ,
                        StandardOpenOption.WRITE)) {
            BoltWriter out = new BoltWriter(file);
            BoltReader.open(in, in.size()).read(_ -> true, new OlderEtcd(out));
            out.finish();
            SnapshotEdit.appendSha256(file, _ -> {});
        }
    }

    @Override
    public void bucket(String name) throws IOException {
        bucket = name;
        out.bucket(name);
    }

    @Override
    public void row(ByteBuffer key, ByteBuffer value) throws IOException {
        if (bucket.equals("meta") && key.equals(STORAGE_VERSION.asReadOnlyByteBuffer())) {
            String version = ByteString.copyFrom(value).toStringUtf8();
            if (!KNOWN_VERSIONS.contains(version)) {
                throw new IOException(
                        "cannot convert a snapshot of version " + version
                                + " for an older etcd: only versions up"
                                + " to 3.7.0 are supported");
            }
        } else if (!bucket.equals("cluster")) { // It has only the cluster's version, and the target of a downgrade.
            out.put(key, value);
        }
    }
}
