// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.toolclient.reader;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Makes temporary files that only their owner can read. Stateless. */
public final class TempFiles {
    private TempFiles() {}

    /** A file that ends with its channel. On Unix the JDK removes the name at once, so even {@code kill -9} leaves no data behind. */
    public static FileChannel nameless(Path directory) throws IOException {
        return FileChannel.open(Files.createTempFile(directory, "jangada-", ""),
                StandardOpenOption.READ, StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
    }
}
