// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.chain;

import com.google.common.io.ByteStreams;
import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.jangada.server.internal.etcdfiles.SnapshotFile;
import io.jangada.toolclient.output.CommandFailure;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.zip.Deflater;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/** Turns a segment or a manifest into the bytes of its file, and back. The package's comment has the format. Pure functions. */
public final class Packing {
    /** Of a segment or a manifest, packed or not. */
    public static final int FILE_BYTES_MAX = 64 << 20;
    static final int BUFFER_BYTES = 64 << 10;
    private static final int VERSION = 1;
    private static final int DIGEST_BYTES = 32;

    private Packing() {}

    record Unpacked(ByteString message, ByteString sha256) {}

    /** The fastest level keeps up with a busy cluster. Closing leaves the other stream open. */
    static final class Gzip extends GZIPOutputStream {
        Gzip(OutputStream out) throws IOException {
            super(out, BUFFER_BYTES);
            def.setLevel(Deflater.BEST_SPEED);
        }

        @Override
        public void close() throws IOException {
            try {
                finish();
            } finally {
                def.end();
            }
        }
    }

    static ByteString pack(MessageLite message) throws IOException {
        if (message.getSerializedSize() > FILE_BYTES_MAX - BUFFER_BYTES) {
            throw CommandFailure
                    .error("cannot write a backup file, because it is too large: it would have "
                            + message.getSerializedSize()
                            + " bytes, but the limit is " + (FILE_BYTES_MAX - BUFFER_BYTES));
        }
        ByteString.Output packed = ByteString.newOutput();
        try (var out = new DigestOutputStream(new Gzip(packed), SnapshotFile.sha256())) {
            new DataOutputStream(out).writeInt(VERSION);
            message.writeTo(out);
            out.write(out.getMessageDigest().digest());
        }
        return packed.toByteString();
    }

    static Unpacked unpack(FileName file, ByteString packed) throws DamagedFileException {
        ByteString all;
        try (InputStream in = new GZIPInputStream(packed.newInput(), BUFFER_BYTES)) {
            all = readLimited(in);
        } catch (IOException malformed) {
            throw new DamagedFileException(file, malformed);
        }
        int end = all.size() - DIGEST_BYTES;
        MessageDigest digest = SnapshotFile.sha256();
        all.substring(0, Math.max(0, end)).asReadOnlyByteBufferList().forEach(digest::update);
        ByteString sha256 = ByteString.copyFrom(digest.digest());
        if (end < Integer.BYTES || !all.endsWith(sha256)) {
            throw new DamagedFileException(file, "is damaged: its SHA-256 is wrong");
        }
        int version = all.substring(0, Integer.BYTES).asReadOnlyByteBuffer().getInt();
        if (version != VERSION) {
            throw CommandFailure.error(file + " has format version " + version
                    + ", but this release reads only version " + VERSION
                    + "; use the release that wrote the backup");
        }
        return new Unpacked(all.substring(Integer.BYTES, end), sha256);
    }

    /** A longer file is cut, and so fails its checksum. */
    static ByteString readLimited(InputStream in) throws IOException {
        return ByteString.readFrom(ByteStreams.limit(in, FILE_BYTES_MAX));
    }
}
