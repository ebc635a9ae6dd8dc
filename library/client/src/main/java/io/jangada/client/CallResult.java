// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.Consistency;

/** The final result of {@link RaftClient#call}. Only after a refusal can you repeat the command without further checks. */
public sealed interface CallResult {

    /**
     * The group has applied the command exactly once.
     *
     * @param result the state machine's result, encoded
     * @param index a read with {@link Consistency#atLeast} this index sees the command
     */
    record Applied(Bytes result, long index) implements CallResult {}

    /**
     * The group has not applied the command, and never will.
     *
     * @param reason why
     * @param explanation the details, for people
     */
    record Refused(Refusal reason, String explanation) implements CallResult {}

    /**
     * The group applies the command at most once: it may have done so, may do so later, or never. The client has sent the command, and
     * then the timeout passed, the session expired, the client was closed, or the host could not send the result.
     *
     * @param explanation the details, for people
     */
    record Unknown(String explanation) implements CallResult {}
}
