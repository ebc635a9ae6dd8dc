// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.codec;

import io.jangada.raft.model.Message;
import java.nio.ByteBuffer;

/**
 * Encodes messages as etcd's {@code raftpb.Message}, with its types and field numbers. Zero fields
 * of a message are left out, because protobuf readers treat them as zero. Readers skip unknown
 * fields. Pure functions; for any thread.
 */
public final class MessageCodec {
    private MessageCodec() {}

    /** The exact number of bytes that {@link #encode} writes. */
    public static long encodedBytes(Message message) {
        var counter = new ProtoWriter(null);
        MessageEncoder.message(message, counter);
        return counter.bytes();
    }

    /**
     * Writes {@code message} to {@code target} and advances its position by {@link #encodedBytes}.
     *
     * @throws java.nio.BufferOverflowException if {@code target} is too small
     */
    public static void encode(Message message, ByteBuffer target) {
        MessageEncoder.message(message, new ProtoWriter(target));
    }

    /**
     * Decodes the message that fills {@code source}, and copies its content. The allocated memory
     * is proportional to the actual size of {@code source}, whatever lengths it contains.
     *
     * @throws MalformedMessageException if the bytes are not a message, or one that a member
     *     may only send to itself
     */
    public static Message decode(ByteBuffer source) throws MalformedMessageException {
        return new MessageDecoder().message(new ProtoReader(source));
    }
}
