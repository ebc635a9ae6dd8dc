// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.toolclient.reader;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.jangada.server.internal.etcdfiles.SnapshotContent;
import io.jangada.server.internal.text.FileErrors;
import io.jangada.toolclient.output.CommandFailure;
import io.jangada.toolclient.output.GoText;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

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

    /** Fetches a snapshot of {@code side} into {@code directory}, and checks its SHA-256. {@link SnapshotSource} chooses the member. */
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

    private static ByteString fetch(Side side, FileChannel file, Progress progress)
            throws IOException {
        return SnapshotCall.to(side.channel(), side.status())
                .receive(CallOptions.DEFAULT, Channels.newOutputStream(file),
                        (receivedBytes, allBytes) -> progress
                                .sometimes(() -> "reading a snapshot of the " + side.name() + ": "
                                        + GoText.size(allBytes - receivedBytes) + " left"))
                .sha256();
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
