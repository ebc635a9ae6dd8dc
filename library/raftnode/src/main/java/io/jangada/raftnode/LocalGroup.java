// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static java.util.Objects.requireNonNull;

import io.jangada.raft.DropReason;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.loops.GuardedFuture;
import io.jangada.raftnode.reads.KeyWaits;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** A {@link TypedGroup} on a member in this process. Immutable. */
record LocalGroup<C, R, Q, A>(RaftNode<SessionAnswer<R>> node, Schema<C, R, Q, A> schema,
        Function<Q, A> queries, Duration callTimeout) implements TypedGroup<C, R, Q, A> {

    LocalGroup {
        requireNonNull(queries, "queries");
        Timeouts.check("callTimeout", callTimeout);
        node.running().sessions().requireSchema(schema);
    }

    @Override
    public CompletableFuture<R> callAsync(C command) {
        requireNonNull(command, "command");
        CompletableFuture<ProposalResult<R>> called;
        try {
            called = Session.callOnce(node, schema.commands().encode(command), callTimeout);
        } catch (RuntimeException invalid) {
            return CompletableFuture.failedFuture(new CallException.Refused(
                    "the command is invalid: " + invalid.getMessage(), false, invalid));
        }
        return called.thenCompose(result -> switch (result) {
            case ProposalResult.Applied<R> applied ->
                CompletableFuture.completedFuture(applied.result());
            case ProposalResult.Refused<R> refused ->
                CompletableFuture.failedFuture(refusal(refused.reason()));
            case ProposalResult.Unknown<R> unknown -> CompletableFuture
                    .failedFuture(new CallException.Unknown(
                            "the command may or may not be applied: " + unknown.cause(), null));
        });
    }

    @Override
    public CompletableFuture<QueryResult.Answered<A>> readAsync(Consistency how, Q query) {
        requireNonNull(query, "query");
        CompletableFuture<QueryResult.Answered<A>> answer = new GuardedFuture<>();
        var _ = node.<A>read(how, () -> queries.apply(query)).whenComplete((result, thrown) -> {
            if (thrown == null) {
                end(answer, result, Function.identity());
            } else {
                answer.completeExceptionally(new CallException.Refused(
                        "the query has thrown " + thrown.getCause(), false, thrown.getCause()));
            }
        });
        return answer;
    }

    @Override
    public CompletableFuture<WaitResult> awaitAsync(String key, long afterIndex, Duration within) {
        var request = new KeyWaits.Request(Bytes.utf8(key), afterIndex,
                Timeouts.check("within", within).toNanos(), false);
        CompletableFuture<WaitResult> waited = new GuardedFuture<>();
        Runnable drop = node.running().waits().begin(request,
                result -> end(waited, result, QueryResult.Answered::value));
        var _ = waited.whenComplete((_, _) -> drop.run());
        return waited;
    }

    private static <V, T> void end(CompletableFuture<T> future, QueryResult<V> result,
            Function<QueryResult.Answered<V>, T> value) {
        switch (result) {
            case QueryResult.Answered<V> answered -> future.complete(value.apply(answered));
            case QueryResult.Refused<V> refused ->
                future.completeExceptionally(refusal(refused.reason()));
        }
    }

    private static CallException refusal(DropReason reason) {
        return new CallException.Refused("the member refused the request: " + reason,
                reason.mayRetry(), null);
    }
}
