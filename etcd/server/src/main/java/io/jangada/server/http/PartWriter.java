// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.http;

import java.io.IOException;
import java.io.Writer;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Sends a text in parts. Each part waits until the previous one is sent, so only one part is in memory. For a thread that may block, not
 * for an event loop.
 */
final class PartWriter extends Writer {
    private final GatewaySink sink;
    private final Executor loop;
    private String half = "";

    /**
     * A writer to {@code sink}.
     *
     * @param loop owns the sink
     */
    PartWriter(GatewaySink sink, Executor loop) {
        this.sink = sink;
        this.loop = loop;
    }

    /** @throws IOException if the client has disconnected */
    @Override
    public void write(char[] text, int from, int length) throws IOException {
        String written = half + new String(text, from, length);
        int end = written.length();
        if (end > 0 && Character.isHighSurrogate(written.charAt(end - 1))) {
            end--; // The second half of the character is in the next part.
        }
        half = written.substring(end);
        String part = written.substring(0, end);
        var taken = new CompletableFuture<@Nullable Void>();
        loop.execute(() -> sink.part(part, taken));
        try {
            taken.join();
        } catch (CancellationException gone) {
            throw new IOException("the client went away", gone);
        }
    }

    @Override
    public void flush() {}

    /** Ends the answer. */
    @Override
    public void close() {
        loop.execute(sink::end);
    }
}
