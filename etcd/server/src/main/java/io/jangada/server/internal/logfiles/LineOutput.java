// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.logfiles;

import io.jangada.server.config.AuditConfig;
import java.io.FileDescriptor;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Optional;

/** A file or stream that takes lines of text. Its methods may block. For one thread at a time. */
public interface LineOutput {
    /**
     * Appends {@code bytes}, which may end within a line, and advances their position.
     *
     * @throws IOException if it has not taken all bytes. The position then shows how many it has taken, and the next call must begin a line
     */
    void write(ByteBuffer bytes) throws IOException;

    /** Releases the output. */
    default void close() {}

    /**
     * Opens the output of {@code config}.
     *
     * @throws IOException if it is a file that cannot be written
     */
    static LineOutput open(AuditConfig config, InstantSource clock) throws IOException {
        Optional<Path> file = config.file();
        if (file.isEmpty()) {
            return config.output().equals("stdout")
                    ? new StandardStream(FileDescriptor.out, System.out)
                    : new StandardStream(FileDescriptor.err, System.err);
        }
        return PrivateFile.open(file.get(), config.rotation().orElse(null), clock);
    }
}
