// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.toolclient.reader;

import io.jangada.api.etcd.WatchResponse;
import io.jangada.toolclient.output.GoText;
import java.io.DataInputStream;
import java.io.DataOutputStream;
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

    record Arrival(WatchResponse response, long millis) {}

    Spool(Path directory, long bytesMax) throws IOException {
        this.bytesMax = bytesMax;
        file = TempFiles.nameless(directory);
    }

    boolean isEmpty() {
        return readBytes == writtenBytes;
    }

    long bytes() {
        return writtenBytes;
    }

    /** If this fails, the earlier responses stay readable. */
    void add(Arrival arrival) throws IOException {
        if (writtenBytes >= bytesMax) {
            throw new IOException(
                    "the buffered events exceed the limit of " + GoText.size(bytesMax));
        }
        var out = new DataOutputStream(Channels.newOutputStream(file.position(writtenBytes)));
        arrival.response().writeDelimitedTo(out);
        out.writeLong(arrival.millis());
        writtenBytes = file.position();
    }

    Arrival remove() throws IOException {
        var in = new DataInputStream(Channels.newInputStream(file.position(readBytes)));
        Arrival oldest = new Arrival(WatchResponse.parseDelimitedFrom(in), in.readLong());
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
