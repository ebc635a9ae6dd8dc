// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.protocol.internal;

import io.jangada.raftnode.wire.internal.FieldReader;
import io.jangada.raftnode.wire.internal.FieldWriter;

/**
 * One start of a member on its data directory. Immutable.
 *
 * @param number counts the starts on this directory, from 1
 * @param nonce a random number; it tells apart the runs on two copies of a directory
 */
public record Run(long number, long nonce) {
    public static final Run NONE = new Run(0, 0);

    public static Run read(FieldReader in) {
        return new Run(in.int64(), in.int64());
    }

    public void write(FieldWriter out) {
        out.int64(number).int64(nonce);
    }
}
