// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static java.util.Objects.requireNonNull;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.sessions.OpenCalls;
import io.jangada.raftnode.sessions.SessionCommand;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;

/**
 * A client's session with a group that runs a {@link SessionStateMachine}. The group applies each
 * call exactly once, even if the client repeats a call whose result was unknown (Raft thesis 6.3).
 * Thread-safe: it uses one lock, which it holds briefly. Calls may overlap.
 *
 * <p>Most programs need only {@link #callOnce}, which opens sessions and retries by itself.
 *
 * <p>An unused session expires. The proposing members' wall clocks decide this: if one is ahead of
 * the others by more than {@link SessionLimits#idleMax}, it makes the others' sessions expire.
 *
 * @param <R> the state machine's result
 */
public final class Session<R> {
    /** The greatest number of open calls. The group keeps the results of all open calls. */
    public static final int OPEN_MAX = 1_024;

    private final RaftNode<SessionAnswer<R>> node;
    private final long id;
    private final InstantSource clock;
    private final OpenCalls calls;

    private Session(RaftNode<SessionAnswer<R>> node, long id, InstantSource clock) {
        this.node = node;
        this.id = id;
        this.clock = clock;
        calls = new OpenCalls(id, node.running().sessions().firstCallNumber(), OPEN_MAX, clock);
    }

    /**
     * Lets the group apply {@code command} exactly once. The member retries the call in a session of its own, across changes of the leader.
     * The group may apply calls that overlap in any order. The node loop completes the future; cancelling it does not stop the call.
     *
     * @param within the time for all attempts together, rounded up to the group's next tick
     * @return {@code Refused} only if no attempt was applied, or ever will be. {@code Unknown} if an attempt is in doubt, and the time has
     *     passed, the session has expired, or this member has stopped or left the group. A further call could then apply the command again
     * @throws IllegalArgumentException if the command is too large or does not fit the {@link Schema}, or {@code within} is not from 1 ns to 365 days
     */
    public static <R> CompletableFuture<ProposalResult<R>> callOnce(RaftNode<SessionAnswer<R>> node,
            Bytes command, Duration within) {
        return callOnce(node, command, 1, within);
    }

    /** Like {@link #callOnce(RaftNode, Bytes, Duration)}. The call waits until all members know {@code version} of the program. */
    @SuppressWarnings("unchecked") // The result is taken out of a SessionAnswer<R>.
    public static <R> CompletableFuture<ProposalResult<R>> callOnce(RaftNode<SessionAnswer<R>> node,
            Bytes command, int version, Duration within) {
        Timeouts.check("within", within);
        return node.running().ownSession().call(requireNonNull(command, "command"), version, within)
                .thenApply(result -> (ProposalResult<R>) result);
    }

    /**
     * Opens a session through {@code node}, with the system's wall clock. The apply loop completes
     * the future.
     */
    public static <R> CompletableFuture<SessionOpening<R>> open(
            RaftNode<SessionAnswer<R>> node) {
        return open(node, InstantSource.system());
    }

    /** Opens a session through {@code node}. The apply loop completes the future. */
    public static <R> CompletableFuture<SessionOpening<R>> open(
            RaftNode<SessionAnswer<R>> node, InstantSource clock) {
        return node.running().sessions().open(clock.millis())
                .thenApply(result -> switch (result) {
                    case ProposalResult.Applied<SessionAnswer<R>> applied ->
                        new SessionOpening.Opened<>(
                                new Session<>(node, applied.id().index(), clock));
                    case ProposalResult.Refused<SessionAnswer<R>> refused ->
                        new SessionOpening.Refused<>(refused.reason(), refused.retry(),
                                refused.leader());
                    case ProposalResult.Unknown<SessionAnswer<R>> unknown ->
                        new SessionOpening.Unknown<>(unknown.cause(), unknown.leader());
                });
    }

    /** The ID of the session in its group. */
    public long id() {
        return id;
    }

    /**
     * Creates a call of {@code command}, without proposing it. Repeat the call until it has a final
     * result, or abandon it: an open call counts for {@link #OPEN_MAX}.
     *
     * @throws IllegalStateException if {@link #OPEN_MAX} calls are open
     */
    public SessionCall<R> call(Bytes command) {
        return call(command, 1);
    }

    /** Like {@link #call(Bytes)}, for a command that needs {@code version} of the program: see {@link RaftNode#propose(Bytes, int)}. */
    public SessionCall<R> call(Bytes command, int version) {
        return new SessionCall<>(node, calls, calls.open(), command, version);
    }

    /**
     * Keeps the session alive without a call. The result is false if the session has expired. The
     * apply loop completes the future.
     */
    public CompletableFuture<ProposalResult<Boolean>> renew() {
        return alive(node.running().sessions()
                .propose(new SessionCommand.Renew(id, clock.millis()).encode(), 1));
    }

    /**
     * Ends the session. The result is false: the session is no longer alive. The apply loop
     * completes the future.
     */
    public CompletableFuture<ProposalResult<Boolean>> close() {
        return alive(node.running().sessions().proposeAsItIs(new SessionCommand.Close(id)));
    }

    private CompletableFuture<ProposalResult<Boolean>> alive(
            CompletableFuture<ProposalResult<SessionAnswer<R>>> proposed) {
        return proposed.thenApply(result -> switch (result) {
            case ProposalResult.Applied<SessionAnswer<R>> applied -> new ProposalResult.Applied<>(
                    applied.id(), applied.result() instanceof SessionAnswer.Alive);
            case ProposalResult.Refused<SessionAnswer<R>> refused -> new ProposalResult.Refused<>(
                    refused.reason(), refused.retry(), refused.leader());
            case ProposalResult.Unknown<SessionAnswer<R>> unknown -> new ProposalResult.Unknown<>(
                    unknown.cause(), unknown.leader());
        });
    }
}
