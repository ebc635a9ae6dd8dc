// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;

/**
 * Calls and reads a group with the types of its {@link Schema}. {@link #of} gives you one for a member in this process, and
 * {@code RaftClient.group} for a group elsewhere. Thread-safe.
 *
 * <p>The blocking methods suit virtual threads. An interrupt ends them at once, but the group may still apply the command. Each has a twin
 * that returns a future, which fails with a {@link CallException}. A thread of the host or of the client completes that future, so a stage of
 * it must not call the blocking methods.
 *
 * @param <C> a command
 * @param <R> the result of a command
 * @param <Q> a query
 * @param <A> the answer to a query
 */
public interface TypedGroup<C, R, Q, A> {

    /** Like {@link #of(RaftNode, Schema, Function, Duration)}, with 15 s for each call. */
    static <C, R, Q, A> TypedGroup<C, R, Q, A> of(RaftNode<SessionAnswer<R>> node,
            Schema<C, R, Q, A> schema, Function<Q, A> queries) {
        return of(node, schema, queries, Duration.ofSeconds(15));
    }

    /**
     * The group of {@code node}. The caller gets the very objects that the state returns, so those must not change afterwards. This opens a
     * host that is only prepared.
     *
     * @param schema the one that the node's {@link SessionStateMachine} has
     * @param queries answers a query from the state; it runs as in {@link RaftNode#read(Consistency, java.util.function.Supplier)}
     * @param callTimeout the time for all attempts of a call. A read has the group's {@linkplain GroupConfig#proposalTimeout timeout}
     * @throws IllegalArgumentException if the state machine has another schema or none, or the timeout is not from 1 ns to 365 days
     */
    static <C, R, Q, A> TypedGroup<C, R, Q, A> of(RaftNode<SessionAnswer<R>> node,
            Schema<C, R, Q, A> schema, Function<Q, A> queries, Duration callTimeout) {
        return new LocalGroup<>(node, schema, queries, callTimeout);
    }

    /**
     * Lets the group apply {@code command} exactly once, and returns its result. The call retries by itself, also across a failover.
     *
     * @throws CallException.Refused if the command is invalid, or no attempt was applied in time and none will be
     * @throws CallException.Unknown if the group may apply the command, or has applied it and the result is lost
     */
    default R call(C command) throws CallException, InterruptedException {
        return join(callAsync(command));
    }

    /** Like {@link #call}. Cancelling the future does not stop the command. */
    CompletableFuture<R> callAsync(C command);

    /** A {@linkplain Consistency#LINEARIZABLE linearizable} read. */
    default QueryResult.Answered<A> read(Q query) throws CallException, InterruptedException {
        return read(Consistency.LINEARIZABLE, query);
    }

    /** Answers {@code query} from a state that is as recent as {@code how} demands. To wait for a change, pass the index to {@link #await}. */
    default QueryResult.Answered<A> read(Consistency how, Q query)
            throws CallException, InterruptedException {
        return join(readAsync(how, query));
    }

    /** Like {@link #read(Consistency, Object)}. */
    CompletableFuture<QueryResult.Answered<A>> readAsync(Consistency how, Q query);

    /**
     * Waits until the state {@linkplain ApplyContext#signal signals} {@code key} in an entry after {@code afterIndex}. If it has already done
     * so, the wait ends at once. A failover hides no signal. A wait adds no work to other commands, and lets the group sleep.
     *
     * @param afterIndex the index of your last read or wait. With 0, the wait ends at once, and gives you an index
     * @param within how long to wait. The result may take as long as a read beyond that
     * @throws CallException.Refused if no quorum confirms at the end that nothing has changed, or the member has too many waits
     * @throws IllegalArgumentException if {@code within} is not from 1 ns to 365 days
     */
    default WaitResult await(String key, long afterIndex, Duration within)
            throws CallException, InterruptedException {
        return join(awaitAsync(key, afterIndex, within));
    }

    /** Like {@link #await}. If you cancel or complete this very future, as {@code orTimeout} does, the member drops the wait. */
    CompletableFuture<WaitResult> awaitAsync(String key, long afterIndex, Duration within);

    private static <T> T join(CompletableFuture<T> result)
            throws CallException, InterruptedException {
        try {
            return result.get();
        } catch (InterruptedException interrupted) {
            result.cancel(false);
            throw interrupted;
        } catch (ExecutionException wrapped) {
            if (wrapped.getCause() instanceof CallException failure) {
                failure.fillInStackTrace(); // The caller's stack says more than that of a loop.
                throw failure;
            }
            throw new CompletionException(wrapped.getCause());
        }
    }
}
