// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tcp;

/** The encoding of a frame's body, which is a bit in the byte for the frame's kind. */
enum Packing {
    /** The body is unchanged. */
    PLAIN(0),
    /** The body has its original size (4 bytes), followed by the compressed bytes. */
    DEFLATED(0x80);

    private final int bit;

    Packing(int bit) {
        this.bit = bit;
    }

    /** Encodes this packing and {@code kind} in one byte. */
    byte code(FrameKind kind) {
        return (byte) (kind.code() | bit);
    }

    static Packing of(byte code) {
        return (code & DEFLATED.bit) != 0 ? DEFLATED : PLAIN;
    }

    /** The code of the kind in {@code code}. */
    static byte kindCode(byte code) {
        return (byte) (code & ~DEFLATED.bit);
    }
}
