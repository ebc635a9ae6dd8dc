// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tcp;

import io.jangada.raft.model.Bytes;
import java.nio.ByteBuffer;

/**
 * The introduction of the connecting member. It begins with the oldest and the newest protocol
 * version that this member speaks. Both ends then use the newest common version. Later versions may
 * add fields at the end, which earlier ones ignore. Immutable.
 *
 * @param clusterId the ID of the member's cluster
 * @param from the member's ID
 * @param to the ID of the member that it wants to reach
 * @param stream the purpose of the connection
 * @param compression the compression that it wants to use
 * @param offer the protocol versions that it speaks, and its credential
 */
record Hello(long clusterId, long from, long to, StreamKind stream, Compression compression,
        Offer offer) {

    /** The first protocol version. */
    static final int FIRST = 1;
    /** In this version, HELLO and WELCOME end with a credential: see {@link Admission}. */
    static final int CREDENTIALS = 2;
    /**
     * A bit beside the compression in WELCOME: the member accepts {@link StreamKind#ENTRIES}. It
     * holds in all protocol versions, and a member refuses a peer that does not set it.
     */
    static final int ACCEPTS_ENTRIES = 2;

    /** The protocol versions that a member speaks, and its credential; that is empty before {@link #CREDENTIALS}. */
    record Offer(int oldest, int newest, Bytes credential) {
        static final Offer PLAIN = new Offer(FIRST, FIRST, Bytes.EMPTY);
    }

    /** "JNGD". */
    private static final int MAGIC = 0x4a4e4744;
    private static final int VERSIONS_BYTES = 4 + 2 + 2;
    private static final int BYTES = VERSIONS_BYTES + 1 + 8 + 8 + 8 + 4;

    /** Without compression. */
    Hello(long clusterId, long from, long to, StreamKind stream) {
        this(clusterId, from, to, stream, Compression.NONE);
    }

    /** Without a credential. */
    Hello(long clusterId, long from, long to, StreamKind stream, Compression compression) {
        this(clusterId, from, to, stream, compression, Offer.PLAIN);
    }

    /** Whether the handshake has credentials. */
    boolean hasCredential() {
        return offer.newest() >= CREDENTIALS;
    }

    ByteBuffer encoded() {
        byte kind = switch (stream) {
            case MESSAGES -> 1;
            case SNAPSHOT -> 2;
            case ENTRIES -> 3;
        };
        ByteBuffer head = ByteBuffer.allocate(BYTES).putInt(MAGIC).putShort((short) offer.oldest())
                .putShort((short) offer.newest()).put(kind).putLong(clusterId).putLong(from)
                .putLong(to).putInt(compression.bit()).flip();
        return hasCredential() ? withCredential(head, offer.credential()) : head;
    }

    /** The remaining bytes of {@code head}, followed by the size of {@code credential} and its bytes. */
    static ByteBuffer withCredential(ByteBuffer head, Bytes credential) {
        if (credential.size() > Admission.CREDENTIAL_BYTES_MAX) {
            throw new IllegalArgumentException("the handshake credential has " + credential.size()
                    + " bytes, but the limit is " + Admission.CREDENTIAL_BYTES_MAX);
        }
        ByteBuffer all = ByteBuffer.allocate(head.remaining() + Short.BYTES + credential.size())
                .put(head).putShort((short) credential.size());
        credential.copyTo(all);
        return all.flip();
    }

    /** Reads what {@link #withCredential} has added. */
    static Bytes credential(ByteBuffer body) throws ProtocolException {
        int size = body.remaining() < Short.BYTES ? -1 : body.getShort();
        if (size < 0 || size > Math.min(body.remaining(), Admission.CREDENTIAL_BYTES_MAX)) {
            throw new ProtocolException(
                    "the credential in the handshake is truncated, or longer than "
                            + Admission.CREDENTIAL_BYTES_MAX + " bytes");
        }
        Bytes credential = Bytes.copyOf(body.slice(body.position(), size));
        body.position(body.position() + size);
        return credential;
    }

    /** Decodes for a member that speaks the versions up to {@code spoken}. The offer ends at the newest common version. */
    static Hello decode(ByteBuffer body, int spoken) throws ProtocolException {
        if (body.remaining() < VERSIONS_BYTES || body.getInt() != MAGIC) {
            throw new ProtocolException(
                    "the connection did not start with a Jangada peer handshake");
        }
        short oldest = body.getShort();
        short newest = body.getShort();
        if (oldest > spoken || newest < FIRST) {
            throw new ProtocolException("the connecting peer supports protocol versions " + oldest
                    + " to " + newest + ", but this member speaks "
                    + (spoken == FIRST ? "" : FIRST + " to ") + spoken);
        }
        if (body.remaining() < BYTES - VERSIONS_BYTES) {
            throw new ProtocolException(
                    "peer protocol error: the handshake is truncated: only " + body.remaining()
                            + " bytes follow the protocol versions");
        }
        byte kind = body.get();
        StreamKind stream = switch (kind) {
            case 1 -> StreamKind.MESSAGES;
            case 2 -> StreamKind.SNAPSHOT;
            case 3 -> StreamKind.ENTRIES;
            default -> throw new ProtocolException(
                    "peer protocol error: the handshake requests a stream of unknown kind " + kind);
        };
        int common = Math.min(newest, spoken);
        return new Hello(body.getLong(), body.getLong(), body.getLong(), stream,
                Compression.of(body.getInt()), new Offer(oldest, common,
                        common >= CREDENTIALS ? credential(body) : Bytes.EMPTY));
    }
}
