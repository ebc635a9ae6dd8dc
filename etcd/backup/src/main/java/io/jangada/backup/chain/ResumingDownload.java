// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.chain;

import io.jangada.backup.destination.Destination;
import io.jangada.backup.destination.UnreadableFileException;
import io.jangada.server.internal.text.FileErrors;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** The bytes of a file. If the transfer breaks, this reopens the file at the same place; files never change. For one thread. */
final class ResumingDownload extends InputStream {
    /** The pause before each retry. Any progress resets the count. */
    private static final List<Duration> PAUSES = LongStream.of(0, 100, 400, 1_600)
            .mapToObj(Duration::ofMillis).toList();

    private final Destination destination;
    private final FileName file;
    private @Nullable InputStream in;
    private long offsetBytes;

    ResumingDownload(Destination destination, FileName file) {
        this.destination = destination;
        this.file = file;
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        for (int retryCount = 0;; retryCount++) {
            try {
                int count = opened().read(into, offset, length);
                offsetBytes += Math.max(0, count);
                return count;
            } catch (NoSuchFileException | UnreadableFileException lasting) {
                throw new DamagedFileException(file, lasting);
            } catch (IOException failed) {
                close();
                if (retryCount == PAUSES.size()) {
                    throw new IOException("reading " + file + " failed " + (retryCount + 1)
                            + " times: " + FileErrors.message(failed), failed);
                }
                pause(PAUSES.get(retryCount));
            }
        }
    }

    private InputStream opened() throws IOException {
        if (in == null) {
            in = offsetBytes == 0
                    ? destination.read(file.toString())
                    : destination.read(file.toString(), offsetBytes);
        }
        return in;
    }

    /* No event tells when the destination is back. */
    private void pause(Duration pause) throws InterruptedIOException {
        try {
            Thread.sleep(pause);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("reading " + file + " was interrupted");
        }
    }

    @Override
    public void close() {
        try {
            if (in != null) {
                in.close();
            }
        } catch (IOException _) {
            // The file's checksum shows whether all bytes have arrived.
        }
        in = null;
    }
}
