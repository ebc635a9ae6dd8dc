// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import io.jangada.raft.model.Bytes;

/**
 * Converts results to bytes and back. The session table and snapshots keep results in this form, to
 * answer repeated calls. Called by the apply loop. Each {@link Codec} is one.
 *
 * @param <R> the state machine's result
 */
public interface ResultCodec<R> {

    /** Encodes a result. The bytes must be the same on all members. */
    Bytes encode(R result);

    /** Decodes a result that is equal to the one given to {@link #encode}. */
    R decode(Bytes encoded);

    /** The codec for results that are bytes already. */
    static ResultCodec<Bytes> bytes() {
        return new ResultCodec<>() {
            @Override
            public Bytes encode(Bytes result) {
                return result;
            }

            @Override
            public Bytes decode(Bytes encoded) {
                return encoded;
            }
        };
    }
}
