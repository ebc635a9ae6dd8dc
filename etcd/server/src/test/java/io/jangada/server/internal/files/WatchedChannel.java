// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.files;

import io.jangada.server.internal.files.Call.Kind;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import org.jspecify.annotations.Nullable;

/** An open file or directory of {@link WatchedFiles}. A force changes only the {@link Durability}, and does not wait for the real disk. */
final class WatchedChannel extends FileChannel {
    private final FileChannel real;
    private final Durability.Node node;
    private final Durability durability;
    private final WatchedFiles.Watcher watcher;

    WatchedChannel(FileChannel real, Durability.Node node, Durability durability,
            WatchedFiles.Watcher watcher) {
        this.real = real;
        this.node = node;
        this.durability = durability;
        this.watcher = watcher;
    }

    private FileChannel before(Kind kind) throws IOException {
        watcher.before(new Call(kind, node.path()));
        if (kind == Kind.WRITE) {
            node.beforeWrite();
        }
        return real;
    }

    @Override
    public int read(ByteBuffer target) throws IOException {
        return before(Kind.READ).read(target);
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
        return before(Kind.READ).read(target, position);
    }

    @Override
    public long read(ByteBuffer[] targets, int offset, int length) throws IOException {
        return before(Kind.READ).read(targets, offset, length);
    }

    @Override
    public int write(ByteBuffer source) throws IOException {
        return before(Kind.WRITE).write(source);
    }

    @Override
    public int write(ByteBuffer source, long position) throws IOException {
        return before(Kind.WRITE).write(source, position);
    }

    @Override
    public long write(ByteBuffer[] sources, int offset, int length) throws IOException {
        return before(Kind.WRITE).write(sources, offset, length);
    }

    @Override
    public FileChannel truncate(long bytes) throws IOException {
        before(Kind.WRITE).truncate(bytes);
        return this;
    }

    @Override
    public void force(boolean metaData) throws IOException {
        before(Kind.FORCE);
        durability.force(node);
    }

    @Override
    public long size() throws IOException {
        return before(Kind.STAT).size();
    }

    @Override
    public long position() throws IOException {
        return real.position();
    }

    @Override
    public FileChannel position(long position) throws IOException {
        real.position(position);
        return this;
    }

    @Override
    public @Nullable FileLock tryLock(long position, long bytes, boolean shared)
            throws IOException {
        return before(Kind.OPEN).tryLock(position, bytes, shared);
    }

    @Override
    protected void implCloseChannel() throws IOException {
        real.close();
    }

    @Override
    public FileLock lock(long position, long bytes, boolean shared) {
        throw new UnsupportedOperationException();
    }

    @Override
    public MappedByteBuffer map(MapMode mode, long position, long bytes) {
        throw new UnsupportedOperationException();
    }

    @Override
    public long transferTo(long position, long bytes, WritableByteChannel target) {
        throw new UnsupportedOperationException();
    }

    @Override
    public long transferFrom(ReadableByteChannel source, long position, long bytes) {
        throw new UnsupportedOperationException();
    }
}
