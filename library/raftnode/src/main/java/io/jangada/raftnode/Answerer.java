// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import io.jangada.raft.model.Bytes;
import java.util.function.Consumer;

/** Answers questions that the applications of other members ask: see {@link RaftHost#ask}. */
@FunctionalInterface
public interface Answerer {
    /**
     * Answers one question. An event loop calls this method, so it must not block.
     *
     * @param from the member that asks; the handshake has proved its ID
     * @param reply takes the answer, of at most {@link RaftHost#QUESTION_BYTES_MAX} bytes; any
     *     thread may call it, at any time, or never
     */
    void answer(long from, Bytes question, Consumer<Bytes> reply);
}
