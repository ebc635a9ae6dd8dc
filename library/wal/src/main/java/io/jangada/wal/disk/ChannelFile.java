// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal.disk;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/**
 * A file of the operating system. It repeats reads and writes until all bytes are done. Belongs to
 * the caller that opened it.
 */
final class ChannelFile implements DiskFile {
    private static final Logger LOGGER = System.getLogger(ChannelFile.class.getName());
    private static final int ZEROS_BYTES = 1 << 18;

    private final Path path;
    private final FileChannel channel;

    ChannelFile(Path path, FileChannel channel) {
        this.path = path;
        this.channel = channel;
    }

    @Override
    public long bytes() throws IOException {
        return channel.size();
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
        int before = target.remaining();
        long at = position;
        try {
            while (target.hasRemaining()) {
                int count = channel.read(target, at);
                if (count < 0) {
                    break;
                }
                at += count;
            }
        } catch (ClosedChannelException e) {
            throw e;
        } catch (IOException e) {
            throw new IOException(
                    "cannot read " + path + " at byte " + at + ": " + e.getMessage(), e);
        }
        return before - target.remaining();
    }

    @Override
    public void write(ByteBuffer source, long position) throws IOException {
        long at = position;
        try {
            while (source.hasRemaining()) {
                at += channel.write(source, at);
            }
        } catch (IOException e) {
            throw NoRoom.typed("cannot write to " + path + " at byte " + at, e);
        }
    }

    @Override
    public void preallocate(long bytes) throws IOException {
        ByteBuffer zeros = ByteBuffer.allocateDirect(ZEROS_BYTES);
        long at = channel.size();
        while (at < bytes) {
            zeros.clear().limit((int) Math.min(ZEROS_BYTES, bytes - at));
            int count = zeros.limit();
            write(zeros, at);
            at += count;
        }
    }

    @Override
    public void force() throws IOException {
        try {
            channel.force(false);
        } catch (IOException e) { // Some file systems check for room only now (fsync(2)).
            throw NoRoom.typed("cannot fsync " + path, e);
        }
    }

    @Override
    public void close() {
        try {
            channel.close();
        } catch (IOException e) {
            LOGGER.log(Level.DEBUG, "closing " + path, e);
        }
    }
}
