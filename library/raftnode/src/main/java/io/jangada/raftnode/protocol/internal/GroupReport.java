// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.protocol.internal;

import io.jangada.raft.model.EntryId;
import org.jspecify.annotations.Nullable;

/**
 * The part of a {@link Report} about one group. Immutable.
 *
 * @param durable the term and the commit index on the sender's disk
 * @param asks whether the sender wants an answer about the group
 * @param loss null unless the sender has recorded a loss in the group
 * @param logId the ID of the sender's log: see {@link Binding}
 * @param history the history to which that log belongs
 */
public record GroupReport(EntryId durable, boolean asks, Report.@Nullable Loss loss, long logId,
        HistoryId history) {
    /** Whether the sender has checked that it lost no data. */
    public boolean votes() {
        return !asks && loss == null;
    }
}
