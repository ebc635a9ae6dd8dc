// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tcp;

import java.nio.ByteBuffer;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;

/**
 * Decompresses the bodies of frames from untrusted bytes. It allocates at most the size of a frame,
 * and at most the greatest size that the compressed bytes can represent. For one thread; holds
 * native memory until closed.
 */
final class BodyInflater implements AutoCloseable {
    /** The greatest compression ratio of deflate. */
    private static final int RATIO_MAX = 1032;

    private final Inflater inflater = new Inflater(true);

    /** Decompresses the remaining bytes of {@code body} to at most {@code bytesMax}. */
    ByteBuffer inflate(ByteBuffer body, int bytesMax) throws ProtocolException {
        int size = body.remaining() <= Integer.BYTES ? 0 : body.getInt();
        if (size < 1 || size > bytesMax || size > (long) RATIO_MAX * body.remaining()) {
            throw new ProtocolException(
                    "malformed data from a peer: a compressed frame of " + body.remaining()
                            + " bytes claims an invalid uncompressed size of " + size
                            + " bytes; the frame limit is " + bytesMax);
        }
        // One byte more than expected reveals a body that is too long.
        ByteBuffer target = ByteBuffer.allocate(size + 1);
        try {
            inflater.reset();
            inflater.setInput(body);
            inflater.inflate(target);
        } catch (DataFormatException e) {
            throw new ProtocolException("cannot decompress a received frame: " + e.getMessage(), e);
        }
        if (!inflater.finished() || target.position() != size || body.hasRemaining()) {
            throw new ProtocolException(
                    "malformed data from a peer: a compressed frame does not decompress to its declared size");
        }
        return target.flip();
    }

    @Override
    public void close() {
        inflater.end();
    }
}
