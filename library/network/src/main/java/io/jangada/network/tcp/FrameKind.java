// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tcp;

/**
 * The kind of a frame. Frames open and watch a TCP connection, and carry the bytes of the layers above.
 *
 * <p>A new message between members does not belong here. An older member closes the connection at a kind that it does not know, and other
 * networks have no frames. Add the message to raftnode's {@code PeerMessage}, which travels in a {@link #NOTE}: docs/internals/protocol.md.
 */
enum FrameKind {
    /** The first frame of a connection. Body: {@link Hello}. */
    HELLO(1),
    /**
     * Accepts the connection. Body: the ID of the accepting member, the agreed compression with
     * {@link Hello#ACCEPTS_ENTRIES}, and its credential if both speak {@link Hello#CREDENTIALS}.
     */
    WELCOME(2),
    /** Refuses and closes the connection. Body: the reason in UTF-8. */
    REFUSAL(3),
    /** Requests a PONG. No body. */
    PING(4),
    /** Answers a PING, or shows that a stream of entries keeps arriving. No body. */
    PONG(5),
    /** A message of a group. Body: raftpb. */
    MESSAGE(6),
    /** Offers a snapshot. Body: its size in bytes, its content ID, and its message in raftpb. */
    SNAPSHOT_BEGIN(7),
    /** A part of a snapshot. Body: its position and its bytes. */
    SNAPSHOT_PART(8),
    /** The end of a snapshot, after all parts. Body: its size in bytes. */
    SNAPSHOT_END(9),
    /**
     * Acknowledges a snapshot's parts. Body: the position up to which they are written, and the
     * number of bytes that may be on their way.
     */
    SNAPSHOT_ACK(10),
    /**
     * The result of a snapshot's transfer. Body: 1 if the snapshot is durable and accepted,
     * otherwise 0.
     */
    SNAPSHOT_RESULT(11),
    /** A note; in the opposite direction of a stream, the reply to one. Body: the note. */
    NOTE(12),
    /**
     * Asks for the members of the frame's group, in place of a HELLO. Any body asks for the member's
     * credential too.
     */
    QUESTION(13),
    /** Answers a QUESTION; the connection then closes. Body: the member's answer. */
    ANSWER(14),
    /**
     * Refuses and closes the connection, because the connecting member was removed. Body: none, or
     * the reason in UTF-8.
     */
    REMOVED(15),
    /** Precedes an ANSWER, if the QUESTION asked for it and the member has one. Body: its credential. */
    CREDENTIAL(16);

    private static final FrameKind[] BY_CODE = new FrameKind[17];

    static {
        for (FrameKind kind : values()) {
            BY_CODE[kind.code] = kind;
        }
    }

    private final byte code;

    FrameKind(int code) {
        this.code = (byte) code;
    }

    byte code() {
        return code;
    }

    /** Decodes a kind. */
    static FrameKind of(byte code) throws ProtocolException {
        if (code < 1 || code >= BY_CODE.length) {
            throw new ProtocolException(
                    "peer protocol error: received a frame of unknown kind " + code);
        }
        return BY_CODE[code];
    }
}
