// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tcp;

/** The compression of large frames. A connection only uses it if both ends want the same. */
public enum Compression {
    /** No compression. */
    NONE(0),
    /**
     * Deflate (RFC 1951) at its fastest level, for slow links between data centres. Other
     * threads than the event loop compress entries and snapshots, which takes 7 to 30 ms for each
     * MiB. The recipient's event loop decompresses entries in 2 to 7 ms.
     */
    DEFLATE(1);

    private final int bit;

    Compression(int bit) {
        this.bit = bit;
    }

    /** The bit for this compression in the handshake. */
    int bit() {
        return bit;
    }

    /** The compression for the bits of a handshake. Unknown bits of later versions are ignored. */
    static Compression of(int bits) {
        return (bits & DEFLATE.bit) != 0 ? DEFLATE : NONE;
    }

    /** The compression that both ends want. */
    Compression and(Compression that) {
        return this == that ? this : NONE;
    }
}
