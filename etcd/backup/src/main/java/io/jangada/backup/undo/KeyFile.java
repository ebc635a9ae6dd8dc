// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.undo;

import io.jangada.api.mvcc.KeyValue;
import io.jangada.backup.history.KeyDigest;
import io.jangada.server.internal.text.FileErrors;
import io.jangada.toolclient.output.CommandFailure;
import io.jangada.toolclient.reader.TempFiles;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.function.Consumer;

/** A list of keys with their values, in a temporary file without a name. All additions come before the first read. */
final class KeyFile implements AutoCloseable {
    private static final int BUFFER_BYTES = 64 << 10;

    private final Path tempDir;
    private final FileChannel file;
    private final OutputStream out;
    private long count;
    private long bytes;

    KeyFile(Path tempDir) {
        this.tempDir = tempDir;
        try {
            file = TempFiles.nameless(tempDir);
        } catch (IOException failed) {
            throw failure(tempDir, failed);
        }
        out = new BufferedOutputStream(Channels.newOutputStream(file), BUFFER_BYTES);
    }

    void add(KeyValue key) {
        try {
            key.writeDelimitedTo(out);
        } catch (IOException failed) {
            throw failure(tempDir, failed);
        }
        count++;
        bytes += key.getSerializedSize();
    }

    void forEach(Consumer<KeyValue> keys) {
        try {
            out.flush();
            InputStream in = new BufferedInputStream(Channels.newInputStream(file.position(0)),
                    BUFFER_BYTES);
            for (long i = 0; i < count; i++) {
                keys.accept(KeyValue.parseDelimitedFrom(in));
            }
        } catch (IOException failed) {
            throw failure(tempDir, failed);
        }
    }

    /** Frees the disk space, and allows additions again. */
    void clear() throws IOException {
        out.flush();
        file.truncate(0);
        count = 0;
        bytes = 0;
    }

    long count() {
        return count;
    }

    long bytes() {
        return bytes;
    }

    KeyDigest digest() {
        KeyDigest digest = new KeyDigest();
        forEach(digest::add);
        return digest;
    }

    static CommandFailure failure(Path tempDir, IOException failed) {
        return CommandFailure.error("cannot buffer the keys in --temp-dir " + tempDir + ": "
                + FileErrors.message(failed));
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
