// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tcp;

import java.nio.ByteBuffer;

/** Handles the frames of a {@link Connection}. Only the connection's event loop calls it. */
interface Conversation {

    /**
     * Handles a frame with a valid CRC.
     *
     * @param body only valid during this call
     * @throws ProtocolException if the frame is not allowed here; the connection is then closed
     */
    void frame(FrameKind kind, long group, ByteBuffer body) throws ProtocolException;

    /** More bytes have arrived, perhaps only a part of a frame. */
    default void arrived(int bytes) {}

    /** Nothing has arrived for the time that {@link Connection#watch} has set. */
    void idle();

    /** Enough waiting bytes were sent, so that more can be written. */
    void writable();

    /** The connection is closed. This is the last call, and comes once. */
    void closed(String reason);
}
