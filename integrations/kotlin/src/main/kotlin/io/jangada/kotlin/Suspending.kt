// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.kotlin

import io.jangada.raft.model.Bytes
import io.jangada.raftnode.Consistency
import io.jangada.raftnode.ProposalResult
import io.jangada.raftnode.QueryResult
import io.jangada.raftnode.RaftNode
import io.jangada.raftnode.ReadResult
import kotlinx.coroutines.future.await

/** Proposes [command] and waits for its result. A cancelled proposal may still be applied. */
suspend fun <R : Any> RaftNode<R>.awaitProposal(command: Bytes): ProposalResult<R> =
    propose(command).await()

/** As the other [awaitProposal], for a command that needs [version] on all members. */
suspend fun <R : Any> RaftNode<R>.awaitProposal(command: Bytes, version: Int): ProposalResult<R> =
    propose(command, version).await()

/** Waits until this member's state is as recent as [how] demands. */
suspend fun RaftNode<*>.awaitRead(how: Consistency = Consistency.LINEARIZABLE): ReadResult =
    read(how).await()

/** Runs [query] on the apply loop, once the state is as recent as [how] demands. */
suspend fun <T> RaftNode<*>.awaitQuery(
    how: Consistency = Consistency.LINEARIZABLE,
    query: () -> T,
): QueryResult<T> = read<T>(how) { query() }.await()
