// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.logfiles;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.ByteBuffer;

/** Standard output or standard error. It bypasses their {@link PrintStream}, which hides failures. For one thread at a time. */
final class StandardStream implements LineOutput {
    private final LineChannel channel;
    private final PrintStream shared;

    /** {@code shared} is the stream through which other threads write to {@code descriptor}. */
    StandardStream(FileDescriptor descriptor, PrintStream shared) {
        this.channel = new LineChannel(new FileOutputStream(descriptor).getChannel(), false);
        this.shared = shared;
    }

    @Override
    public void write(ByteBuffer bytes) throws IOException {
        synchronized (shared) { // A pipe takes a long write in parts, and a line of the member's log must not get in between.
            channel.write(bytes);
        }
    }
}
