// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.filter;

import io.jangada.raft.model.Message;

/** What the {@link MessageFilter} has decided about a message. Immutable. */
public sealed interface Verdict {
    /** The group gets {@code message}, which is what the sender's core has sent. */
    record Pass(Message message) implements Verdict {}

    /** The group gets {@code message} in place of the original. */
    record Rewrite(Message message, Reason reason) implements Verdict {}

    /** The group gets nothing. */
    record Drop(Reason reason) implements Verdict {}
}
