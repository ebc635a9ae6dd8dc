// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network;

import io.jangada.raft.model.Message;
import java.util.Optional;

/**
 * Delivers the messages between the members of a {@link LoopbackHub}: at once, later, in another
 * order, repeatedly, or not at all. The sending thread calls it; it must not block.
 */
public interface Courier {
    /** Delivers everything at once and in order. */
    Courier PROMPT = (_, deliver, _) -> deliver.run();

    /**
     * A message on its way. Immutable.
     *
     * @param from the sender's ID
     * @param to the recipient's ID
     * @param message the message; empty for a note between hosts (see
     *     {@link Network#sendNote}). For a snapshot, it is only the header: the content is copied
     *     when the header arrives
     */
    record Parcel(long from, long to, Optional<Message> message) {}

    /**
     * Takes a message for delivery.
     *
     * @param deliver delivers the message to the member that is then at the other end, if the
     *     link still works; any thread may call it, any number of times, and it never blocks
     * @param lose reports that a snapshot is lost, because its sender waits for the result; it
     *     does nothing for other messages, or after a delivery
     */
    void carry(Parcel parcel, Runnable deliver, Runnable lose);
}
