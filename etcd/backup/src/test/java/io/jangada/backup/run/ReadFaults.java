// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.run;

import io.jangada.backup.chain.FileName;
import io.jangada.backup.destination.UnreadableFileException;
import io.jangada.backup.run.FaultyDestination.Fault;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Archived files and cut downloads, as an object store has them. Thread-safe. */
final class ReadFaults implements Fault {
    private final Set<String> archived = ConcurrentHashMap.newKeySet();
    private final Set<String> cutOnce = ConcurrentHashMap.newKeySet();

    /** The file stays in listings, and each read fails. */
    void archive(FileName file) {
        archived.add(file.toString());
    }

    /** The next download of the file breaks in the middle. */
    void cutNextDownload(FileName file) {
        cutOnce.add(file.toString());
    }

    @Override
    public void at(FaultyDestination.Call call) throws IOException {
        if (call.method().equals("read") && archived.contains(call.name())) {
            throw UnreadableFileException.archived("InvalidObjectState");
        }
        if (call.method().equals("delete") && call.isDone()) {
            archived.remove(call.name());
        }
    }

    @Override
    public InputStream download(String name, byte[] content) {
        if (!cutOnce.remove(name)) {
            return new ByteArrayInputStream(content);
        }
        return new SequenceInputStream(new ByteArrayInputStream(content, 0, content.length / 2),
                new BrokenConnection());
    }

    private static final class BrokenConnection extends InputStream {
        @Override
        public int read() throws IOException {
            throw new IOException("Connection reset");
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            return read();
        }
    }
}
