// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import io.jangada.raft.DropReason;
import org.jspecify.annotations.Nullable;

/**
 * The result of a query of the state machine.
 *
 * @param <T> the query's return value
 */
public sealed interface QueryResult<T extends @Nullable Object> {

    /**
     * The query has run.
     *
     * @param value the query's return value
     * @param index the state machine had applied at least the entries up to this index
     */
    record Answered<T extends @Nullable Object>(T value, long index) implements QueryResult<T> {}

    /**
     * This member's state is not recent enough, or the member stops. The query has not run, so it
     * is safe to ask again.
     *
     * @param reason why
     * @param leader the leader's ID; 0 if this member knows no leader
     */
    record Refused<T extends @Nullable Object>(DropReason reason, long leader)
            implements
                QueryResult<T> {}
}
