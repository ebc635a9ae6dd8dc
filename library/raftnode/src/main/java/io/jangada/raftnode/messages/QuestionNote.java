// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.messages;

import io.jangada.network.Network;
import io.jangada.raft.model.Bytes;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * A question from the application of one member to that of another, or the answer. Immutable.
 *
 * @param isAnswer whether this is the answer
 * @param number the asking member's number for this question
 * @param body the application's data, at most {@link #BODY_BYTES_MAX}
 */
public record QuestionNote(boolean isAnswer, long number, Bytes body) {

    private static final int HEAD_BYTES = 1 + Long.BYTES;
    public static final int BODY_BYTES_MAX = Network.NOTE_BYTES_MAX - HEAD_BYTES;
    private static final byte QUESTION = 8;
    private static final byte ANSWER = 9;

    /**
     * Encodes this note. Its first byte differs from those of other notes. Earlier versions ignore
     * it.
     */
    Bytes encode() {
        ByteBuffer target = ByteBuffer.allocate(HEAD_BYTES + body.size())
                .put(isAnswer ? ANSWER : QUESTION).putLong(number);
        body.copyTo(target);
        return Bytes.copyOf(target.flip());
    }

    /** Decodes {@code bytes}; empty if they are another kind of note. */
    public static Optional<QuestionNote> decode(Bytes bytes) {
        ByteBuffer source = bytes.asByteBuffer();
        if (source.remaining() < HEAD_BYTES) {
            return Optional.empty();
        }
        byte kind = source.get();
        return kind == QUESTION || kind == ANSWER
                ? Optional.of(new QuestionNote(kind == ANSWER, source.getLong(),
                        Bytes.copyOf(source)))
                : Optional.empty();
    }
}
