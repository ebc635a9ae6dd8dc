// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.gossip;

import io.jangada.raft.model.Bytes;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * What a member says to a peer that was removed from a group and still has its log. It may be lost; it is said again as long as the
 * peer introduces itself with that log. Immutable.
 *
 * @param group the group
 */
public record RemovalNote(long group) {

    /** Its encoding; the first byte is none of {@link HostNote}'s and {@code RefusalNote}'s. */
    public Bytes encode() {
        return Bytes.copyOf(ByteBuffer.allocate(9).put((byte) 7).putLong(group).flip());
    }

    /** The note that {@code bytes} is; empty if it is another. */
    public static Optional<RemovalNote> decode(Bytes bytes) {
        ByteBuffer source = bytes.asByteBuffer();
        return source.remaining() >= 9 && source.get() == 7 // What follows is said by a later version.
                ? Optional.of(new RemovalNote(source.getLong()))
                : Optional.empty();
    }
}
