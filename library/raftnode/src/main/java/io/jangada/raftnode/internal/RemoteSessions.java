// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.internal;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.ProposalResult;
import io.jangada.raftnode.QueryResult;
import io.jangada.raftnode.Schema;
import io.jangada.raftnode.WaitResult;
import io.jangada.raftnode.host.RunningNode;
import io.jangada.raftnode.reads.KeyWaits;
import io.jangada.raftnode.sessions.OpenCalls;
import io.jangada.raftnode.sessions.SessionCommand;
import io.jangada.wal.WalIdentity;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Proposes the commands of sessions whose clients run in other processes. The commands carry this member's time of day, so a client's wrong
 * clock cannot expire the sessions of others. Thread-safe; never blocks.
 *
 * @param <R> the state machine's result
 */
public final class RemoteSessions<R> {
    private final RunningNode<R> node;

    RemoteSessions(RunningNode<R> node) {
        this.node = node;
    }

    /** See {@link OpenCalls#firstNumber}. */
    public static long firstNumber(long random) {
        return OpenCalls.firstNumber(random);
    }

    /** Whether the group runs on this member of this cluster. */
    public boolean runsOn(long clusterId, long memberId) {
        WalIdentity host = node.host().settings().identity();
        return host.clusterId() == clusterId && host.memberId() == memberId;
    }

    public long group() {
        return node.group().id();
    }

    /** The version of this member's program. */
    public int version() {
        return node.host().settings().version();
    }

    public boolean hasFailed() {
        return node.group().status().failure().isPresent();
    }

    /** Whether the group has stopped, and the application has started it again or given it up. */
    public boolean isReplaced() {
        return node.group().isStopped() && node.host().node(group()).filter(node::equals).isEmpty();
    }

    public CompletableFuture<ProposalResult<R>> open() {
        return node.sessions().open(nowMillis());
    }

    /** The command for one attempt of a call: see {@link SessionCommand.Call}. */
    public Bytes call(long session, long number, long firstOpen, Bytes body) {
        return new SessionCommand.Call(session, number, firstOpen, nowMillis(), body).encode();
    }

    /** The greatest size of a {@link #call}. */
    public int callBytesMax() {
        return node.sessions().commandBytesMax();
    }

    public CompletableFuture<ProposalResult<R>> propose(Bytes call, int version) {
        return node.sessions().propose(call, version);
    }

    /** The version that {@code command} needs. Throws an {@link IllegalArgumentException} if the group's schema cannot decode it. */
    public int neededVersion(Bytes command, int version) {
        return node.proposals().neededVersion(command, version);
    }

    /** Throws an {@link IllegalArgumentException} unless the group's state machine has {@code schema}. */
    public void requireSchema(Schema<?, ?, ?, ?> schema) {
        node.sessions().requireSchema(schema);
    }

    /** Waits for a signal of {@code key}, for a client that can move to another member. The returned task drops the wait. */
    public Runnable await(Bytes key, long afterIndex, long withinNanos,
            Consumer<QueryResult<WaitResult>> caller) {
        return node.waits().begin(new KeyWaits.Request(key, afterIndex, withinNanos, true), caller);
    }

    /** This member's time of day. */
    public long nowMillis() {
        return node.sessions().nowMillis();
    }
}
