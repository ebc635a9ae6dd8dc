// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import io.jangada.raft.model.Bytes;

/** The result of a question to another member: see {@link RaftHost#ask}. */
public sealed interface AskResult {

    /**
     * The application of the other member has answered.
     *
     * @param answer its answer
     */
    record Answered(Bytes answer) implements AskResult {}

    /**
     * The question was not sent, because there is no connection or too many questions are open. It
     * is safe to ask again.
     */
    record Refused() implements AskResult {}

    /** No answer came in time. The other member may have received the question. */
    record Unknown() implements AskResult {}
}
