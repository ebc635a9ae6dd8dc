// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.chain;

import com.google.protobuf.ByteString;
import java.io.IOException;

/** Downloads segments in parallel, and returns them in the requested order. It unpacks only one at a time, which bounds its memory. */
public final class SegmentReader implements AutoCloseable {
    private final ReadAhead<FileName, ByteString> downloads;

    SegmentReader(ReadAhead<FileName, ByteString> downloads) {
        this.downloads = downloads;
    }

    public boolean hasNext() {
        return downloads.hasNext();
    }

    /**
     * Waits for the next segment.
     *
     * @throws DamagedFileException if that segment is unusable; the next call returns the following one
     */
    public Segment next() throws IOException {
        FileName file = downloads.nextItem();
        return Segment.unpack(file, downloads.next());
    }

    @Override
    public void close() {
        downloads.close();
    }
}
