// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.trace.internal;

import io.jangada.raft.model.EntryId;
import java.util.List;

/**
 * A log without its contents. Immutable.
 *
 * @param first the first index that the log still has
 * @param snapshot the index up to which the state machine's state is durable
 * @param stable the index up to which the log is durable
 * @param terms the first entry of each of the newest terms, oldest first. The first of them may be the entry before {@code first}
 */
public record LogOutline(long first, long snapshot, long applied, long committed, long stable,
        long last, List<EntryId> terms) {

    /** Copies the list. */
    public LogOutline {
        terms = List.copyOf(terms);
    }
}
