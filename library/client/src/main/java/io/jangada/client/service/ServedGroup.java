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
import io.jangada.raftnode.WaitResult;
import io.jangada.raftnode.internal.GroupInternals;
import io.jangada.raftnode.internal.RemoteSessions;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs the operations of clients on one group. A follower serves them too, through its leader, so a client need not reach the leader.
 * Belongs to the service's loop; the group's loops convert the results.
 *
 * @param <R> the state machine's result
 */
final class ServedGroup<R> {
    private static final Outcome NOT_BEGUN = new Outcome.Failed(Failure.REFUSED,
            "the query did not start in time: the member is busy, has no leader, or has not yet applied"
                    + " the required entries; retry later");

    private final RaftNode<SessionAnswer<R>> node;
    private final ResultCodec<R> results;
    private final Function<Bytes, Bytes> queries;
    private final ClientHook hook;
    private final ScheduledExecutorService timers;
    private final RemoteSessions<SessionAnswer<R>> sessions;
    private List<Member> members = List.of();
    private List<HostAddress> located = List.of();
    private long stamp;

    ServedGroup(RaftNode<SessionAnswer<R>> node, ResultCodec<R> results,
            Function<Bytes, Bytes> queries, ClientHook hook, ScheduledExecutorService timers) {
        this.node = node;
        this.results = results;
        this.queries = queries;
        this.hook = hook;
        this.timers = timers;
        sessions = GroupInternals.sessions(node);
    }

    RaftNode<?> node() {
        return node;
    }

    RemoteSessions<?> sessions() {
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

    /** To drop a wait, complete its future. */
    CompletableFuture<Outcome> run(Operation operation, Caller caller) {
        CompletableFuture<Outcome> outcome;
        try {
            outcome = switch (operation) {
                case Operation.Open _ -> outcome(sessions.open());
                case Operation.Call call -> call(call, caller);
                case Operation.Read read -> read(read, caller);
                case Operation.Wait wait -> await(wait, caller);
                case Operation.Admin _ ->
                    invalid("an administration request must be sent to the host, not to a group");
            };
        } catch (RuntimeException | StackOverflowError | LinkageError | AssertionError thrown) {
            return invalid("the application on the host threw " + thrown);
        }
        return operation instanceof Operation.Wait
                ? outcome
                : outcome.exceptionally(wrapped -> undeliverable(operation,
                        "the application on the host threw " + wrapped.getCause()));
    }

    /** The outcome of an operation that has run, but whose result the host cannot send. */
    static Outcome undeliverable(Operation operation, String why) {
        return operation instanceof Operation.Call
                ? new Outcome.Failed(Failure.RESULT_LOST, "the command was applied, but " + why)
                : new Outcome.Failed(Failure.INVALID, why);
    }

    private CompletableFuture<Outcome> read(Operation.Read read, Caller caller) {
        Optional<String> refusal = hook.refuseQuery(request(caller, read.body(), 1));
        if (refusal.isPresent()) {
            return invalid(refusal.get());
        }
        // The query or the timer takes the bytes, whichever comes first. So the client may ask another member after the refusal.
        AtomicReference<@Nullable Bytes> waiting = new AtomicReference<>(read.body());
        CompletableFuture<Outcome> outcome = node.<Optional<Bytes>>read(read.how(),
                () -> Optional.ofNullable(waiting.getAndSet(null))
                        .map(query -> requireNonNull(queries.apply(query),
                                "the query function returned null")))
                .thenApply(result -> switch (result) {
                    case QueryResult.Answered<Optional<Bytes>>(Optional<Bytes> value, long index) ->
                        value.isPresent() ? new Outcome.Done(index, value.get()) : NOT_BEGUN;
                    case QueryResult.Refused<Optional<Bytes>> refused -> refusal(refused.reason());
                });
        if (read.patienceNanos() <= 0) {
            return outcome;
        }
        var timer = timers.schedule(
                () -> waiting.getAndSet(null) != null && outcome.complete(NOT_BEGUN),
                read.patienceNanos(), TimeUnit.NANOSECONDS);
        return outcome.whenComplete((_, _) -> timer.cancel(false));
    }

    private CompletableFuture<Outcome> await(Operation.Wait wait, Caller caller) {
        Optional<String> refusal = hook.refuseWait(request(caller, wait.body(), 1));
        if (refusal.isPresent()) {
            return invalid(refusal.get());
        }
        CompletableFuture<Outcome> outcome = new CompletableFuture<>();
        Runnable drop = sessions.await(wait.body(), wait.afterIndex(),
                Math.clamp(wait.withinNanos(), 0, Operation.Wait.NANOS_MAX),
                result -> outcome.complete(switch (result) {
                    case QueryResult.Answered<WaitResult> ended ->
                        Operation.Wait.outcome(ended.value());
                    case QueryResult.Refused<WaitResult> refused -> refusal(refused.reason());
                }));
        var _ = outcome.thenRun(drop);
        return outcome;
    }

    private CompletableFuture<Outcome> call(Operation.Call call, Caller caller) {
        if (call.version() > sessions.version()) {
            return CompletableFuture.completedFuture(refusal(DropReason.OLDER_VERSION));
        }
        Admission admission = requireNonNull(
                hook.admit(request(caller, call.body(), Math.max(1, call.version()))),
                "ClientHook.admit returned null");
        if (admission.refusal().isPresent()) {
            return invalid(admission.refusal().get());
        }
        int version;
        try {
            version = sessions.neededVersion(admission.command(), admission.version());
        } catch (IllegalArgumentException undecodable) {
            return invalid(requireNonNull(undecodable.getMessage()));
        }
        Bytes command = sessions.call(call.session(), call.number(), call.firstOpen(),
                admission.command());
        return command.size() > sessions.callBytesMax()
                ? invalid("the command has " + command.size()
                        + " bytes including its session header, but the group's limit is "
                        + sessions.callBytesMax())
                : outcome(sessions.propose(command, version));
    }

    private ClientRequest request(Caller caller, Bytes body, int version) {
        return new ClientRequest(caller, sessions.group(), body, version,
                Instant.ofEpochMilli(sessions.nowMillis()));
    }

    private static CompletableFuture<Outcome> invalid(String why) {
        return CompletableFuture.completedFuture(new Outcome.Failed(Failure.INVALID, why));
    }

    private CompletableFuture<Outcome> outcome(
            CompletableFuture<ProposalResult<SessionAnswer<R>>> proposed) {
        return proposed.thenApply(result -> switch (result) {
            case ProposalResult.Applied<SessionAnswer<R>> applied ->
                outcome(applied.id().index(), applied.result());
            case ProposalResult.Refused<SessionAnswer<R>> refused -> refusal(refused.reason());
            case ProposalResult.Unknown<SessionAnswer<R>> unknown -> new Outcome.Failed(
                    Failure.UNKNOWN, "the command may or may not be applied: " + unknown.cause());
        });
    }

    private Outcome outcome(long index, SessionAnswer<R> answer) {
        return switch (answer) {
            case SessionAnswer.Answered<R>(R result) -> new Outcome.Done(index,
                    requireNonNull(results.encode(result), "ResultCodec.encode returned null"));
            case SessionAnswer.Alive<R>(long session) ->
                new Outcome.Opened(session);
            case SessionAnswer.Expired<R>() ->
                new Outcome.Failed(Failure.EXPIRED, "the session has expired");
            case SessionAnswer.Forgotten<R>() ->
                new Outcome.Failed(Failure.RESULT_LOST,
                        "the command's result is not available:"
                                + " the session no longer stores it, or an operator skipped the command's log entry");
            case SessionAnswer.Malformed<R>() -> new Outcome.Failed(Failure.INVALID,
                    "malformed request: the group's state machine cannot decode the session command");
        };
    }

    private static Outcome refusal(DropReason reason) {
        boolean hasLeft = reason == DropReason.NOT_A_MEMBER || reason == DropReason.STOPPED;
        return new Outcome.Failed(hasLeft ? Failure.NOT_HERE : Failure.REFUSED,
                "the member refused the request: " + reason);
    }
}
