// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.testkit.raft;

import static java.util.Objects.requireNonNull;

import io.jangada.raft.DropReason;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.Clock;
import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.Session;
import io.jangada.raftnode.SessionAnswer;
import io.jangada.raftnode.SessionCall;
import io.jangada.raftnode.SessionOpening;
import io.jangada.raftnode.SessionResult;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A client of one group in a {@link RaftCluster}, in virtual time. Like a client in another process, it opens sessions as needed, and
 * repeats a call on member after member for up to 30 s. It outlives crashes, and reaches isolated members too. For one thread.
 *
 * @param <R> the result of the state machine behind the sessions
 */
public final class ClusterClient<R> {
    private static final long TIMEOUT_NANOS = Duration.ofSeconds(30).toNanos();
    private static final long PAUSE_NANOS = Duration.ofMillis(50).toNanos();

    private final VirtualGroup<SessionAnswer<R>, ?> group;
    private final EventLoop loop;
    private final Clock clock;
    private @Nullable Session<R> session;

    private ClusterClient(VirtualHosts hosts, VirtualGroup<SessionAnswer<R>, ?> group) {
        this.group = group;
        loop = hosts.newLoop("client");
        clock = hosts.loops.clock();
    }

    /** A new client of a group whose state machine has sessions. */
    public static <R> ClusterClient<R> of(RaftCluster<SessionAnswer<R>, ?> cluster) {
        return new ClusterClient<>(cluster.hosts(), cluster.group());
    }

    /** Lets the group apply {@code command} once. Pass the future to {@link RaftCluster#await(CompletableFuture)}. Its result is final. */
    public CompletableFuture<SessionResult<R>> call(Bytes command) {
        return call(command, 1);
    }

    /** Like {@link #call(Bytes)}, for a command that needs {@code version} of the program. */
    public CompletableFuture<SessionResult<R>> call(Bytes command, int version) {
        Call call = new Call(requireNonNull(command, "command"), version);
        call.attempt();
        return call.result;
    }

    private final class Call {
        private final CompletableFuture<SessionResult<R>> result = new CompletableFuture<>();
        private final long deadlineNanos = clock.nanos() + TIMEOUT_NANOS;
        private final Bytes command;
        private final int version;
        private @Nullable SessionCall<R> sent;
        private SessionResult<R> last = new SessionResult.Refused<>(DropReason.NO_LEADER, true, 0);
        private int attemptCount;

        Call(Bytes command, int version) {
            this.command = command;
            this.version = version;
        }

        void attempt() {
            List<RaftNode<SessionAnswer<R>>> nodes = group.nodes().stream()
                    .filter(node -> !node.status().stopped()).toList();
            if (nodes.isEmpty()) {
                answered(last);
                return;
            }
            RaftNode<SessionAnswer<R>> node = nodes.get(attemptCount++ % nodes.size());
            if (sent == null && session != null) {
                sent = session.call(command, version);
            }
            CompletableFuture<?> _ = sent != null
                    ? sent.propose(node).thenAccept(this::answered)
                    : Session.open(node, () -> Instant.EPOCH.plusNanos(clock.wallNanos()))
                            .thenAccept(this::opened);
        }

        private void opened(SessionOpening<R> opening) {
            switch (opening) {
                case SessionOpening.Opened<R>(Session<R> opened) -> {
                    session = opened;
                    sent = opened.call(command, version);
                    loop.execute(this::attempt);
                }
                case SessionOpening.Refused<R>(DropReason reason, boolean retry, long leader) ->
                    answered(new SessionResult.Refused<>(reason, retry, leader));
                case SessionOpening.Unknown<R> _ -> answered(last);
            }
        }

        private void answered(SessionResult<R> answer) {
            if (answer instanceof SessionResult.Expired) {
                session = null;
                sent = null;
            }
            last = last instanceof SessionResult.Unknown && answer instanceof SessionResult.Refused
                    ? last
                    : answer;
            boolean isFinal = answer instanceof SessionResult.Applied
                    || answer.equals(new SessionResult.Expired<R>(true));
            if (!isFinal && clock.nanos() - deadlineNanos < 0) {
                loop.schedule(this::attempt, PAUSE_NANOS);
                return;
            }
            if (sent != null) {
                sent.abandon();
            }
            result.complete(last);
        }
    }
}
