// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tcp;

import io.jangada.network.codec.MessageCodec;
import io.jangada.network.tcp.PeerQueue.Queued;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Appends and proposals that another thread compresses. On the event loop, one large command would hold up all heartbeats for up to half a
 * second for each peer. The event loop makes the batch, and writes it after {@link #deflate} has returned.
 */
final class DeflatedBatch {
    /** The last message may exceed this size. */
    private static final int BYTES_MAX = 256 << 10;

    private record Body(long group, Packing packing, ByteBuffer bytes) {}

    private final List<Queued> messages = new ArrayList<>();
    private final List<Body> bodies = new ArrayList<>();

    /** Takes the first messages that wait for the stream of entries. */
    DeflatedBatch(PeerQueue queue) {
        long bytes = 0;
        while (bytes < BYTES_MAX) {
            Queued next = queue.poll(StreamKind.ENTRIES);
            if (next == null) {
                break;
            }
            messages.add(next);
            bytes += next.bytes();
        }
    }

    List<Queued> messages() {
        return messages;
    }

    /** Encodes the messages, and compresses those that become smaller. Any thread but an event loop. */
    void deflate() {
        try (var deflater = new BodyDeflater()) {
            for (Queued queued : messages) {
                ByteBuffer plain = ByteBuffer.allocate((int) queued.bytes());
                MessageCodec.encode(queued.message(), plain);
                ByteBuffer deflated = deflater.deflate(plain.flip());
                bodies.add(deflated == null
                        ? new Body(queued.group(), Packing.PLAIN, plain)
                        : new Body(queued.group(), Packing.DEFLATED, deflated));
            }
        }
    }

    /** Sends a frame for each message, and counts it. */
    void sendOver(Connection connection, PeerCounters counters) {
        for (Body body : bodies) {
            counters.sent.count(Frame.OVERHEAD_BYTES + body.bytes().remaining());
            connection.write(Frame.of(connection.allocator(), FrameKind.MESSAGE, body.packing(),
                    body.group(), body.bytes()));
        }
        connection.flush();
    }
}
