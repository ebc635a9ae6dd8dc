// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network;

import io.jangada.raft.model.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/** A snapshot in memory, of random bytes; counts how often it is closed. */
public final class MemorySource implements SnapshotSource {
    private final Bytes bytes;
    private final long failsAt;
    /** The lowest position that was read; {@code Long.MAX_VALUE} before the first read. */
    public final AtomicLong firstRead = new AtomicLong(Long.MAX_VALUE);
    /** Completes when the source is closed. A second close fails. */
    public final CompletableFuture<Boolean> closed = new CompletableFuture<>();

    /** A snapshot of {@code size} bytes. Reads fail from the position {@code failsAt} on. */
    public MemorySource(int size, long failsAt) {
        byte[] random = new byte[size];
        new Random(size).nextBytes(random);
        this.bytes = Bytes.wrap(random);
        this.failsAt = failsAt;
    }

    /** The whole content. */
    public Bytes bytes() {
        return bytes;
    }

    @Override
    public long totalBytes() {
        return bytes.size();
    }

    @Override
    public long contentId() {
        return bytes.hashCode();
    }

    @Override
    public void read(long position, ByteBuffer target) throws IOException {
        firstRead.accumulateAndGet(position, Math::min);
        if (position >= failsAt) {
            throw new IOException("unreadable");
        }
        int from = (int) position;
        bytes.slice(from, Math.min(bytes.size(), from + target.remaining())).copyTo(target);
    }

    @Override
    public void close() {
        if (!closed.complete(true)) {
            throw new IllegalStateException("closed twice");
        }
    }
}
