// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.remote.internal.reader;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.jangada.api.etcd.MaintenanceGrpc;
import io.jangada.api.etcd.SnapshotRequest;
import io.jangada.api.etcd.SnapshotResponse;
import io.jangada.remote.internal.output.CommandFailure;
import io.jangada.remote.internal.output.GoText;
import io.jangada.server.backup.SnapshotFile;
import io.jangada.server.backup.internal.SnapshotContent;
import io.jangada.server.error.internal.FileErrors;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.util.Iterator;

/** A snapshot of a cluster, in a file without a name. */
public final class Download implements AutoCloseable {
    private final FileChannel file;
    private final SnapshotContent content;
    private final ByteString digest;

    private Download(FileChannel file, ByteString digest) throws IOException {
        this.digest = digest;
        this.file = file;
        content = new SnapshotContent(file, file.size());
    }

    /** Fetches a snapshot of {@code side} into {@code directory}, and checks its SHA-256. */
    public static Download of(Side side, Path directory, Progress progress) {
        side.revision(); // The member may lag.
        try {
            FileChannel file = TempFiles.nameless(directory);
            try {
                return new Download(file, fetch(side, file, progress));
            } catch (IOException | RuntimeException failed) {
                file.close();
                throw failed;
            }
        } catch (IOException failed) {
            throw CommandFailure.error("cannot save a snapshot in --temp-dir " + directory + ": "
                    + FileErrors.message(failed));
        }
    }

    /* The last message has only the digest. */
    private static ByteString fetch(Side side, FileChannel file, Progress progress)
            throws IOException {
        var out = new DigestOutputStream(Channels.newOutputStream(file), SnapshotFile.sha256());
        Iterator<SnapshotResponse> parts = MaintenanceGrpc.newBlockingStub(side.channel())
                .snapshot(SnapshotRequest.getDefaultInstance());
        ByteString last = ByteString.EMPTY;
        while (parts.hasNext()) {
            last.writeTo(out);
            SnapshotResponse part = parts.next();
            last = part.getBlob();
            progress.sometimes(() -> "reading a snapshot of the " + side.name() + ": "
                    + GoText.size(part.getRemainingBytes()) + " left");
        }
        if (!last.equals(ByteString.copyFrom(out.getMessageDigest().digest()))) {
            throw Calls.failure(Status.DATA_LOSS,
                    "the snapshot of the " + side.name() + " does not have its SHA-256");
        }
        return last;
    }

    public SnapshotContent content() {
        return content;
    }

    /** The bytes as the member has sent them. Read them last: their end closes the file. */
    public InputStream bytes() throws IOException {
        return new SequenceInputStream(Channels.newInputStream(file.position(0)),
                digest.newInput());
    }

    @Override
    public void close() {
        try {
            file.close();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
