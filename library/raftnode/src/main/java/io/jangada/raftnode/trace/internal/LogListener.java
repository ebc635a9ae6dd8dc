// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.trace.internal;

import io.jangada.raft.model.Bytes;

/**
 * Follows the end of a member's log, ahead of the state machine. It learns of an entry before this member sends, stores or applies the entry.
 * The node loop calls it; its methods must not block.
 */
public interface LogListener {
    /** The listener does not get the entries up to {@code index}: they were in the log before it came, or a snapshot has brought them. */
    void missedTo(long index);

    /** The log has dropped its entries after {@code index}. */
    void truncatedTo(long index);

    /** The log has a new command, which may never be committed. The listener must not keep the bytes. */
    void appended(long term, long index, Bytes command);

    /** This member is in {@code term}, and knows that its log is committed up to {@code index}. */
    void committedTo(long term, long index);
}
