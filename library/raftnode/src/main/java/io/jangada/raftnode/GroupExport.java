// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import io.jangada.raft.model.EntryId;

/**
 * Describes an {@linkplain RaftNode#export export}. Immutable.
 *
 * @param last the last entry. Of several survivors with one {@code history}, choose the one with the greatest, in the order of
 *     {@link EntryId}: first the term, then the index. That member has every acknowledged write that any of them has (Raft thesis
 *     3.6.1)
 * @param uncommittedCount the number of commands and changes of membership that the member did not know to be committed. The export has
 *     them all, since any of them may have been acknowledged
 * @param history the random ID of the log's history; 0 if it has none, as in a group that release 0.7.0 has begun. If two survivors have
 *     different IDs, the group was bootstrapped twice, and {@code last} does not tell which of them has your data
 */
public record GroupExport(EntryId last, long uncommittedCount, long history) {}
