// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client;

import static java.util.Objects.requireNonNull;

import io.jangada.client.internal.Arguments;
import io.jangada.client.internal.ClientMessage;
import io.jangada.client.internal.Failure;
import io.jangada.client.internal.FairLimit;
import io.jangada.client.internal.IoThreads;
import io.jangada.client.internal.Operation;
import io.jangada.client.internal.Outcome;
import io.jangada.client.internal.Placement;
import io.jangada.network.HostPort;
import io.jangada.network.tls.TlsClient;
import io.jangada.network.tls.TlsManagers;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.Consistency;
import io.jangada.raftnode.Schema;
import io.jangada.raftnode.TypedGroup;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Calls and reads the groups of a cluster from another process. Each host runs a {@code ClientService}. The client finds each group,
 * follows its leader and members, and repeats requests until their timeout. It keeps one connection to each host that it uses, and sends
 * nothing while no request is open.
 *
 * <p>Thread-safe; only {@link #close} blocks. The client's one thread completes the futures, never exceptionally, so a dependent stage
 * that blocks needs its own executor. Cancelling a future does not stop its request.
 */
public final class RaftClient implements AutoCloseable {
    static final Duration TIMEOUT_MAX = Duration.ofDays(365);

    private final IoThreads threads = new IoThreads("raft-client");
    private final FairLimit openCalls;
    private final int openCallsMax;
    private final Duration timeout;
    private final List<HostPort> seeds;
    private final Hosts hosts;
    private final Requests requests;
    private final AtomicLong lastId = new AtomicLong();

    private RaftClient(Builder from) {
        openCallsMax = from.openCallsMax;
        openCalls = new FairLimit(openCallsMax);
        timeout = from.timeout;
        Dialer dialer = new Dialer(threads, from.clusterId, from.tls, from.attemptTimeout.toNanos(),
                from.names);
        seeds = from.seeds;
        hosts = new Hosts(dialer, seeds);
        requests = new Requests(dialer, hosts);
    }

    /**
     * A client of the cluster {@code clusterId}.
     *
     * @param seeds the addresses of some hosts' services; the client learns the others from them
     * @throws IllegalArgumentException if there is no seed, or more than 1,024, or one is no TCP address
     */
    public static Builder builder(long clusterId, List<HostPort> seeds) {
        return new Builder(clusterId, seeds);
    }

    /** As {@link #call(long, Bytes, Duration)}, with the client's {@linkplain Builder#timeout timeout}. */
    public CompletableFuture<CallResult> call(long group, Bytes command) {
        return call(group, command, timeout);
    }

    /**
     * Lets {@code group} apply {@code command} once, however often the client must send it (Raft thesis 6.3). The first call of a group
     * opens a session. The group may apply calls that overlap in any order.
     *
     * @param within the time for all attempts together
     * @throws IllegalArgumentException if that time is not positive, or above a year
     */
    public CompletableFuture<CallResult> call(long group, Bytes command, Duration within) {
        return call(group, command, 1, within);
    }

    /** As {@link #call(long, Bytes, int, Duration)}, with the client's {@linkplain Builder#timeout timeout}. */
    public CompletableFuture<CallResult> call(long group, Bytes command, int version) {
        return call(group, command, version, timeout);
    }

    /**
     * As {@link #call(long, Bytes, Duration)}, for a command that only some versions of the program can apply. The hosts refuse it until all
     * members of the group know {@code version}, and the client repeats it meanwhile.
     *
     * @throws IllegalArgumentException if the version is below 1, or the time is out of bounds
     */
    public CompletableFuture<CallResult> call(long group, Bytes command, int version,
            Duration within) {
        requireNonNull(command, "command");
        Arguments.within("version", version, 1, Integer.MAX_VALUE);
        return submit(group, within,
                (remote, ended) -> remote.session().call(command, version, ended),
                result -> result);
    }

    /** As {@link #read(long, Consistency, Bytes, Duration)}, with the client's {@linkplain Builder#timeout timeout}. */
    public CompletableFuture<ReadAnswer> read(long group, Consistency how, Bytes query) {
        return read(group, how, query, timeout);
    }

    /**
     * Runs the query function of {@code group} on a state that is as recent as {@code how} demands. A linearizable read goes to the
     * leader, a stale one to any member. Reads need no session, and write nothing to the log.
     *
     * @param within the time for all attempts together
     * @throws IllegalArgumentException if that time is not positive, or above a year
     */
    public CompletableFuture<ReadAnswer> read(long group, Consistency how, Bytes query,
            Duration within) {
        Operation read = new Operation.Read(requireNonNull(how, "how"),
                requireNonNull(query, "query"));
        return submit(group, within, (remote, ended) -> remote.read(read, ended),
                RaftClient::answer);
    }

    /**
     * Calls and reads {@code group} with the types of {@code schema}, and waits for its keys. Each call and read has the client's
     * {@linkplain Builder#timeout timeout}. The result is cheap, and needs no closing.
     */
    public <C, R, Q, A> TypedGroup<C, R, Q, A> group(long group, Schema<C, R, Q, A> schema) {
        return new RemoteTypedGroup<>(this, group, requireNonNull(schema, "schema"));
    }

    /** Waits for a signal of {@code key}. Cancelling the future drops the wait, on the host too. */
    CompletableFuture<ReadAnswer> await(long group, Bytes key, long afterIndex, Duration within) {
        var wait = new Operation.Wait(key, afterIndex, checked(within).toNanos());
        long id = lastId.incrementAndGet();
        CompletableFuture<ReadAnswer> answer = submit(id, group, within.plus(timeout),
                (remote, ended) -> new RemoteWait(remote, wait, ended), RaftClient::answer);
        var _ = answer.whenComplete((_, cancelled) -> {
            if (cancelled != null) {
                threads.maybeExecute(() -> requests.cancel(id));
            }
        });
        return answer;
    }

    /** Administers the groups over this client's connections. Each of its calls has the client's {@linkplain Builder#timeout timeout}. */
    public AdminClient admin() {
        return new AdminClient(this, seeds, timeout);
    }

    /** Sends {@code operation} once, to one host. */
    CompletableFuture<Outcome> ask(HostPort address, long group, Operation operation,
            Duration within) {
        if (threads.loop().inEventLoop()) {
            throw new IllegalStateException(
                    "AdminClient methods block, so they must not run in a callback of a RaftClient future;"
                            + " call them from your own thread");
        }
        CompletableFuture<Outcome> outcome = new CompletableFuture<>();
        return submit(group, within,
                (remote, ended) -> new SingleAttempt(hosts.at(address), remote.route(), operation,
                        outcome, ended),
                result -> outcome.getNow(new Outcome.Failed(Failure.INVALID,
                        result instanceof CallResult.Refused refused
                                ? refused.explanation()
                                : "")));
    }

    private static ReadAnswer answer(CallResult result) {
        return switch (result) {
            case CallResult.Applied(Bytes value, long index) ->
                new ReadAnswer.Answered(value, index);
            case CallResult.Refused(Refusal reason, String why) ->
                new ReadAnswer.Refused(reason, why);
            case CallResult.Unknown(String why) -> new ReadAnswer.Refused(Refusal.UNAVAILABLE, why);
        };
    }

    private <T> CompletableFuture<T> submit(long group, Duration within, Requests.Factory factory,
            Function<CallResult, T> convert) {
        return submit(lastId.incrementAndGet(), group, checked(within), factory, convert);
    }

    private <T> CompletableFuture<T> submit(long id, long group, Duration within,
            Requests.Factory factory, Function<CallResult, T> convert) {
        long deadlineNanos = System.nanoTime() + within.toNanos();
        CompletableFuture<T> future = new CompletableFuture<>();
        Consumer<CallResult> ended = result -> {
            openCalls.release(group, 1);
            future.complete(convert.apply(result));
        };
        if (!openCalls.maybeTake(group, 1)) {
            future.complete(convert.apply(new CallResult.Refused(Refusal.OVERLOADED,
                    "the client has reached its limit of " + openCallsMax
                            + " open calls (openCallsMax); retry when some have completed")));
        } else if (!threads
                .maybeExecute(() -> requests.begin(id, group, deadlineNanos, factory, ended))) {
            ended.accept(Requests.CLOSED);
        }
        return future;
    }

    private static Duration checked(Duration timeout) {
        return Arguments.within("timeout", timeout, Duration.ofNanos(1), TIMEOUT_MAX);
    }

    /**
     * Ends all open requests as refused or unknown, and closes the connections. Waits at most 5 s. The sessions stay until they expire,
     * because closing them would wake every group. Idempotent.
     */
    @Override
    public void close() {
        threads.maybeExecute(requests::close);
        threads.close();
    }

    /** The settings of a client. Belongs to one thread. */
    public static final class Builder {
        private final long clusterId;
        private final List<HostPort> seeds;
        private Dialer.@Nullable Tls tls;
        private Duration timeout = Duration.ofSeconds(15);
        private Duration attemptTimeout = Duration.ofSeconds(2);
        private int openCallsMax = 16_384;
        private Dialer.Names names = Dialer.SYSTEM_NAMES;

        private Builder(long clusterId, List<HostPort> seeds) {
            Arguments.within("the number of seeds", seeds.size(), 1, Placement.HOSTS_MAX);
            this.clusterId = clusterId;
            this.seeds = seeds.stream().map(Arguments::tcp).toList();
        }

        /** Connects with TLS; by default, without. The client reads the files again for each new connection. */
        public Builder tls(TlsClient value) {
            requireNonNull(value, "tls");
            tls = () -> value.context().build();
            return this;
        }

        /** Like {@link #tls}, with Java's key stores or key managers. The later of the two calls counts. */
        public Builder mutualTls(TlsManagers value) {
            requireNonNull(value, "mutualTls");
            tls = () -> value.contexts().dialer();
            return this;
        }

        /** The time for a call or a read that names none; by default 15 s. */
        public Builder timeout(Duration value) {
            timeout = checked(value);
            return this;
        }

        /**
         * How long a request waits for one host before it also tries the next; by default 2 s, at least 400 ms. The time doubles whenever
         * it passes. The client also closes the connection to a host that owes an answer and sends nothing for this time.
         */
        public Builder attemptTimeout(Duration value) {
            attemptTimeout = Arguments.within("attemptTimeout", value,
                    Duration.ofMillis(4 * ClientMessage.Working.INTERVAL_MILLIS), TIMEOUT_MAX);
            return this;
        }

        /** The greatest number of calls and reads without a result; by default 16,384. The client refuses further ones at once. */
        public Builder openCallsMax(int value) {
            openCallsMax = Arguments.within("openCallsMax", value, 1, Integer.MAX_VALUE);
            return this;
        }

        /** Replaces the system's look-up of names, for tests. */
        Builder names(Dialer.Names value) {
            names = value;
            return this;
        }

        /**
         * Creates the client. It connects with its first request.
         *
         * @throws IOException if a file for TLS is missing or invalid
         */
        public RaftClient open() throws IOException {
            if (tls != null) {
                tls.context();
            }
            return new RaftClient(this);
        }
    }
}
