// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.recovery;

import java.nio.ByteBuffer;

/**
 * One start of a member on its data directory. Immutable.
 *
 * @param number how often the directory was started, this time included
 * @param nonce drawn at the start: two runs with one number have different ones
 */
public record Run(long number, long nonce) {
    public static final Run NONE = new Run(0, 0);

    public static Run read(ByteBuffer source) {
        return new Run(source.getLong(), source.getLong());
    }

    public void put(ByteBuffer target) {
        target.putLong(number).putLong(nonce);
    }
}
