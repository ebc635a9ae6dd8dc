// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.remote.internal.reader;

import io.jangada.api.etcd.WatchResponse;
import io.jangada.remote.internal.output.GoText;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/** A queue of watch responses in a file without a name. Its owner guards it with a lock. */
final class Spool implements AutoCloseable {
    private final FileChannel file;
    private final long bytesMax;
    private long readBytes;
    private long writtenBytes;

    Spool(Path directory, long bytesMax) throws IOException {
        this.bytesMax = bytesMax;
        file = TempFiles.nameless(directory);
    }

    boolean isEmpty() {
        return readBytes == writtenBytes;
    }

    /** If this fails, the earlier responses stay readable. */
    void add(WatchResponse response) throws IOException {
        if (writtenBytes >= bytesMax) {
            throw new IOException("they exceed " + GoText.size(bytesMax));
        }
        response.writeDelimitedTo(Channels.newOutputStream(file.position(writtenBytes)));
        writtenBytes = file.position();
    }

    WatchResponse remove() throws IOException {
        WatchResponse oldest = WatchResponse
                .parseDelimitedFrom(Channels.newInputStream(file.position(readBytes)));
        readBytes = file.position();
        if (isEmpty()) {
            file.truncate(0);
            readBytes = 0;
            writtenBytes = 0;
        }
        return oldest;
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
