// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.kotlin

import io.jangada.raft.DropReason
import io.jangada.raft.model.Bytes
import io.jangada.raftnode.MemoryState
import io.jangada.raftnode.MemoryStateMachine
import io.jangada.raftnode.ProposalResult
import io.jangada.raftnode.QueryResult
import io.jangada.raftnode.ReadResult
import io.jangada.testkit.raft.RaftCluster
import kotlinx.coroutines.CoroutineScope
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.future.future
import org.junit.jupiter.api.Assertions.assertEquals
import org.junit.jupiter.api.Assertions.assertFalse
import org.junit.jupiter.api.Assertions.assertTrue
import org.junit.jupiter.api.Test

class SuspendingTest {
    private class Last : MemoryState<Int> {
        var text = ""

        override fun apply(command: Bytes): Int {
            text = command.toUtf8()
            return text.length
        }

        override fun save(): Bytes = Bytes.utf8(text)

        override fun load(saved: Bytes) {
            text = saved.toUtf8()
        }
    }

    /** The cluster runs in the test's thread: a call that blocked would never get its result. */
    @Test
    fun callsSuspendUntilTheyHaveAResult() {
        RaftCluster.start<Int, Last>(3, 1, ::Last) { MemoryStateMachine(it) }.use { cluster ->
            val member = cluster.leader()
            val node = cluster.node(member)
            val calls = CoroutineScope(Dispatchers.Unconfined).future {
                val applied = node.awaitProposal(Bytes.utf8("abc")) as ProposalResult.Applied
                assertEquals(3, applied.result())
                val newer = node.awaitProposal(Bytes.utf8("d"), 2) as ProposalResult.Refused
                assertEquals(DropReason.OLDER_VERSION, newer.reason())
                assertTrue(node.awaitRead() is ReadResult.Ready)
                (node.awaitQuery { cluster.state(member).text } as QueryResult.Answered).value()
            }

            assertFalse(calls.isDone)
            assertEquals("abc", cluster.await(calls))
        }
    }
}
