// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client.service;

import static java.util.Objects.requireNonNull;

import io.jangada.client.internal.Failure;
import io.jangada.client.internal.HostAddress;
import io.jangada.client.internal.Operation;
import io.jangada.client.internal.Outcome;
import io.jangada.client.internal.Placement;
import io.jangada.raft.DropReason;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.ProposalResult;
import io.jangada.raftnode.QueryResult;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.ResultCodec;
import io.jangada.raftnode.SessionAnswer;
import io.jangada.raftnode.internal.GroupInternals;
import io.jangada.raftnode.internal.RemoteSessions;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Runs the operations of clients on one group. A follower serves them too, through its leader, so a client need not reach the leader.
 * Belongs to the service's loop; the group's loops convert the results.
 *
 * @param <R> the state machine's result
 */
final class ServedGroup<R> {
    private final RaftNode<SessionAnswer<R>> node;
    private final ResultCodec<R> results;
    private final Function<Bytes, Bytes> queries;
    private final RemoteSessions sessions;
    private List<Member> members = List.of();
    private List<HostAddress> located = List.of();
    private long stamp;

    ServedGroup(RaftNode<SessionAnswer<R>> node, ResultCodec<R> results,
            Function<Bytes, Bytes> queries) {
        this.node = node;
        this.results = results;
        this.queries = queries;
        sessions = GroupInternals.of(node).sessions();
    }

    RaftNode<?> node() {
        return node;
    }

    RemoteSessions sessions() {
        return sessions;
    }

    /** The leader; and the members, unless the client knows them. */
    Placement placement(long clientStamp, KnownHosts known) {
        List<Member> now = node.members();
        if (!now.equals(members) || located.size() < now.size()) {
            members = now;
            located = known.locate(now);
            stamp = Placement.stampOf(located);
        }
        return new Placement(node.status().leader(), stamp,
                clientStamp == stamp ? List.of() : located);
    }

    CompletableFuture<Outcome> run(Operation operation) {
        CompletableFuture<Outcome> outcome = switch (operation) {
            case Operation.Open ignored -> propose(sessions.open());
            case Operation.Call call -> propose(
                    sessions.call(call.session(), call.number(), call.firstOpen(), call.body()));
            case Operation.Read read -> read(read);
        };
        return outcome.exceptionally(wrapped -> undeliverable(operation,
                "the application has thrown " + wrapped.getCause()));
    }

    /** The outcome of an operation that has run, but whose result the host cannot send. */
    static Outcome undeliverable(Operation operation, String why) {
        return operation instanceof Operation.Call
                ? new Outcome.Failed(Failure.RESULT_LOST, "the command was applied, but " + why)
                : new Outcome.Failed(Failure.INVALID, why);
    }

    private CompletableFuture<Outcome> read(Operation.Read read) {
        return node
                .<Bytes>read(read.how(),
                        () -> requireNonNull(queries.apply(read.body()), "the query's result"))
                .thenApply(result -> switch (result) {
                    case QueryResult.Answered<Bytes>(Bytes value, long index) ->
                        new Outcome.Done(index, value);
                    case QueryResult.Refused<Bytes> refused -> refusal(refused.reason());
                });
    }

    private CompletableFuture<Outcome> propose(Bytes command) {
        if (sessions.isClockFarAhead()) {
            return CompletableFuture.completedFuture(refusal(DropReason.CLOCK_AHEAD));
        }
        if (command.size() > sessions.proposalBytesMax()) {
            return CompletableFuture.completedFuture(new Outcome.Failed(Failure.INVALID,
                    "with its session, the command has " + command.size() + " bytes, more than "
                            + sessions.proposalBytesMax()));
        }
        return node.propose(command).thenApply(result -> switch (result) {
            case ProposalResult.Applied<SessionAnswer<R>> applied ->
                outcome(applied.id().index(), applied.result());
            case ProposalResult.Refused<SessionAnswer<R>> refused -> refusal(refused.reason());
            case ProposalResult.Unknown<SessionAnswer<R>> unknown -> new Outcome.Failed(
                    Failure.UNKNOWN, "the proposal has no result: " + unknown.cause());
        });
    }

    private Outcome outcome(long index, SessionAnswer<R> answer) {
        return switch (answer) {
            case SessionAnswer.Answered<R>(R result) -> new Outcome.Done(index,
                    requireNonNull(results.encode(result), "the encoded result"));
            case SessionAnswer.Alive<R>(long session) ->
                new Outcome.Opened(session);
            case SessionAnswer.Expired<R>() ->
                new Outcome.Failed(Failure.EXPIRED, "the session has expired");
            case SessionAnswer.Forgotten<R>() ->
                new Outcome.Failed(Failure.RESULT_LOST, "the session has dropped the result");
            case SessionAnswer.Malformed<R>() -> new Outcome.Failed(Failure.INVALID,
                    "the state machine cannot read the commands of sessions");
        };
    }

    private static Outcome refusal(DropReason reason) {
        boolean hasLeft = reason == DropReason.NOT_A_MEMBER || reason == DropReason.STOPPED;
        return new Outcome.Failed(hasLeft ? Failure.NOT_HERE : Failure.REFUSED,
                "the member refuses: " + reason);
    }
}
