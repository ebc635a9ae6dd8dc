// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.sessions.OpenCalls;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * One command of a {@link Session}. You may propose it repeatedly until it has a final result; the
 * group applies it only once. Thread-safe.
 *
 * @param <R> the state machine's result
 */
public final class SessionCall<R> {
    private final RaftNode<SessionAnswer<R>> ownNode;
    private final OpenCalls calls;
    private final long number;
    private final Bytes command;
    private final int version;
    /**
     * Whether an earlier attempt ended as unknown, so that its command may have been applied. Any
     * attempt sets it.
     */
    private final AtomicBoolean open = new AtomicBoolean();
    private final AtomicInteger attempts = new AtomicInteger();
    /** The final result, or null. The attempt that ends the call writes it; any thread reads it. */
    private volatile @Nullable SessionResult<R> ended;

    SessionCall(RaftNode<SessionAnswer<R>> ownNode, OpenCalls calls, long number, Bytes command,
            int version) {
        this.ownNode = ownNode;
        this.calls = calls;
        this.number = number;
        this.command = command;
        this.version = version;
    }

    /**
     * Proposes the command through the session's own member. If the call already has a final
     * result, returns that.
     */
    public CompletableFuture<SessionResult<R>> propose() {
        return propose(ownNode);
    }

    /**
     * Proposes the command through another member of the group. If the call already has a final
     * result, returns that.
     */
    public CompletableFuture<SessionResult<R>> propose(RaftNode<SessionAnswer<R>> node) {
        SessionResult<R> before = ended;
        if (before != null) {
            return CompletableFuture.completedFuture(before);
        }
        var attempt = node.running().sessions().propose(calls.encode(number, command),
                node.running().proposals().neededVersion(command, version));
        attempts.incrementAndGet();
        return attempt.thenApply(result -> {
            boolean others = attempts.decrementAndGet() > 0;
            return result(result, others);
        });
    }

    /**
     * Gives up the call. Its command may have been applied or not, and cannot be proposed again.
     */
    public void abandon() {
        end(new SessionResult.Unknown<>(UnknownCause.ABANDONED, 0));
    }

    private SessionResult<R> result(ProposalResult<SessionAnswer<R>> result, boolean others) {
        return switch (result) {
            case ProposalResult.Refused<SessionAnswer<R>> refused -> new SessionResult.Refused<>(
                    refused.reason(), refused.retry(), refused.leader());
            case ProposalResult.Unknown<SessionAnswer<R>> unknown -> {
                open.set(true);
                yield new SessionResult.Unknown<>(unknown.cause(), unknown.leader());
            }
            case ProposalResult.Applied<SessionAnswer<R>> applied -> switch (applied.result()) {
                case SessionAnswer.Answered<R>(R value) -> end(
                        new SessionResult.Applied<>(value));
                case SessionAnswer.Expired<R>() -> end(new SessionResult.Expired<>(
                        others || open.get()));
                // Another attempt has received the result, the caller has abandoned the call, or the operator has skipped it.
                case SessionAnswer.Forgotten<R>() -> end(
                        new SessionResult.Unknown<>(UnknownCause.ABANDONED, 0));
                case SessionAnswer.Alive<R> ignored -> throw misread(ignored);
                case SessionAnswer.Malformed<R> ignored -> throw misread(ignored);
            };
        };
    }

    private static IllegalStateException misread(SessionAnswer<?> answer) {
        return new IllegalStateException(
                "internal error: a session call got the unexpected response " + answer
                        + "; please report this error");
    }

    /** The first final result counts. */
    private synchronized SessionResult<R> end(SessionResult<R> result) {
        SessionResult<R> before = ended;
        if (before != null) {
            return before;
        }
        ended = result;
        calls.ended(number);
        return result;
    }
}
