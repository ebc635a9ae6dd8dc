// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client;

import static java.util.Objects.requireNonNull;

import io.jangada.client.internal.Operation;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.CallException;
import io.jangada.raftnode.Consistency;
import io.jangada.raftnode.QueryResult;
import io.jangada.raftnode.Schema;
import io.jangada.raftnode.TypedGroup;
import io.jangada.raftnode.WaitResult;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/** A {@link TypedGroup} that a {@link RaftClient} reaches. The caller's thread encodes, and the client's thread decodes. Immutable. */
record RemoteTypedGroup<C, R, Q, A>(RaftClient client, long group,
        Schema<C, R, Q, A> schema) implements TypedGroup<C, R, Q, A> {

    @Override
    public CompletableFuture<R> callAsync(C command) {
        requireNonNull(command, "command");
        CompletableFuture<CallResult> called;
        try {
            called = client.call(group, schema.commands().encode(command),
                    schema.versionOf(command));
        } catch (RuntimeException invalid) {
            return CompletableFuture.failedFuture(invalid("command", invalid));
        }
        return called.thenCompose(result -> switch (result) {
            case CallResult.Applied applied -> decode(
                    () -> schema.results().decode(applied.result()),
                    failure -> new CallException.Unknown(
                            "the command was applied, but the client cannot decode its result: "
                                    + failure,
                            failure));
            case CallResult.Refused(Refusal reason, String why) ->
                CompletableFuture.failedFuture(refusal(reason, why));
            case CallResult.Unknown(String why) ->
                CompletableFuture.failedFuture(new CallException.Unknown(why, null));
        });
    }

    @Override
    public CompletableFuture<QueryResult.Answered<A>> readAsync(Consistency how, Q query) {
        requireNonNull(query, "query");
        Bytes encoded;
        try {
            encoded = schema.queries().encode(query);
        } catch (RuntimeException invalid) {
            return CompletableFuture.failedFuture(invalid("query", invalid));
        }
        return client.read(group, how, encoded).thenCompose(answer -> switch (answer) {
            case ReadAnswer.Answered(Bytes value, long index) -> decode(
                    () -> new QueryResult.Answered<>(schema.answers().decode(value), index),
                    failure -> invalid("answer", failure));
            case ReadAnswer.Refused(Refusal reason, String why) ->
                CompletableFuture.failedFuture(refusal(reason, why));
        });
    }

    @Override
    public CompletableFuture<WaitResult> awaitAsync(String key, long afterIndex, Duration within) {
        CompletableFuture<ReadAnswer> request = client.await(group, Bytes.utf8(key), afterIndex,
                within);
        CompletableFuture<WaitResult> waited = request.thenCompose(answer -> switch (answer) {
            case ReadAnswer.Answered(Bytes value, long index) ->
                CompletableFuture.completedFuture(Operation.Wait.result(index, value));
            case ReadAnswer.Refused(Refusal reason, String why) ->
                CompletableFuture.failedFuture(refusal(reason, why));
        });
        var _ = waited.whenComplete((_, _) -> request.cancel(false));
        return waited;
    }

    private static <T> CompletableFuture<T> decode(Supplier<T> decoder,
            Function<RuntimeException, CallException> failure) {
        try {
            return CompletableFuture.completedFuture(decoder.get());
        } catch (RuntimeException undecodable) {
            return CompletableFuture.failedFuture(failure.apply(undecodable));
        }
    }

    private static CallException invalid(String what, RuntimeException cause) {
        return new CallException.Refused("the " + what + " is invalid: " + cause.getMessage(),
                false, cause);
    }

    private static CallException refusal(Refusal reason, String explanation) {
        return new CallException.Refused(reason + ": " + explanation,
                reason == Refusal.UNAVAILABLE || reason == Refusal.OVERLOADED, null);
    }
}
