// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.protocol.internal;

import io.jangada.raftnode.wire.internal.FieldReader;
import io.jangada.raftnode.wire.internal.FieldWriter;

/**
 * One start of a member on its data directory. Immutable.
 *
 * @param number counts the starts on this directory, from 1
 * @param nonce a random number; it tells apart the runs on two copies of a directory. Since version 6, the runs of one directory share
 *     its low half
 */
public record Run(long number, long nonce) {
    public static final Run NONE = new Run(0, 0);
    private static final long DIRECTORY_BITS = 0xffff_ffffL;

    /** The nonce for the next run on this run's directory. */
    public long nextNonce(long random) {
        return (random & ~DIRECTORY_BITS) | (nonce & DIRECTORY_BITS);
    }

    /** The half of the nonce that the runs of one directory share. */
    public int directoryId() {
        return (int) nonce;
    }

    /** Whether both have surely run on one directory, or on its copies. */
    public boolean sharesDirectory(Run that) {
        return ((nonce ^ that.nonce) & DIRECTORY_BITS) == 0;
    }

    public static Run read(FieldReader in) {
        return new Run(in.int64(), in.int64());
    }

    public void write(FieldWriter out) {
        out.int64(number).int64(nonce);
    }
}
