// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.leader;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.AskResult;
import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.RaftStatus;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.member.LocalMember;
import io.jangada.server.internal.protocol.ServerQuestion;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Asks the leader, which may be this member or another one, and may change in the meantime. Repeats the question until there is an answer
 * or the request timeout is over. Thread-safe.
 */
public final class LeaderCalls {
    private static final long RETRY_NANOS = Duration.ofMillis(50).toNanos();

    private final LocalMember member;
    private final LeaderDesk desk;
    private final Peers peers;

    /** The connection to the other members: {@link RaftHost#ask}. */
    @FunctionalInterface
    public interface Peers {
        /** Asks {@code member}, and waits up to {@code patience}. */
        CompletableFuture<AskResult> ask(long member, Bytes question, Duration patience);
    }

    /** Calls by {@code member}. While it leads itself, its own {@code desk} answers. */
    public LeaderCalls(LocalMember member, LeaderDesk desk, Peers peers) {
        this.member = member;
        this.desk = desk;
        this.peers = peers;
    }

    /** Asks the leader. The server loop calls {@code answer} once, and never with {@link LeaderAnswer.Again}. */
    public void ask(ServerQuestion.ForLeader question, Consumer<LeaderAnswer> answer) {
        member.loop().execute(new Call(question, answer)::attempt);
    }

    /** One question and its attempts. Owned by the server loop. */
    private final class Call {
        private final ServerQuestion.ForLeader question;
        private final Bytes encoded;
        private final Consumer<LeaderAnswer> answer;
        private final long deadlineNanos = member.nanos()
                + member.config().requestTimeout().toNanos();
        private int attempts;
        private boolean isOver;

        Call(ServerQuestion.ForLeader question, Consumer<LeaderAnswer> answer) {
            this.question = question;
            this.encoded = question.encode();
            this.answer = answer;
        }

        /** Whether the question may be repeated if its outcome is unknown. */
        private boolean isRepeatable() {
            return question instanceof ServerQuestion.RenewLease
                    || question instanceof ServerQuestion.LeaseTimeLeft;
        }

        private void attempt() {
            int attempt = ++attempts;
            RaftStatus status = member.status();
            if (encoded.size() > RaftHost.QUESTION_BYTES_MAX) {
                end(new LeaderAnswer.Failed(EtcdError.REQUEST_TOO_LARGE));
            } else if (status.isLeader()) {
                desk.answer(question, reply -> received(attempt, reply));
            } else if (status.leader() == 0) {
                received(attempt, new LeaderAnswer.Again());
            } else {
                askPeer(attempt, status.leader());
            }
        }

        /* A leader that does not answer within an election timeout may have a successor by then, so the question goes to the current leader
         * as well. The first answer counts, even if it comes from the old leader. */
        private void askPeer(int attempt, long leader) {
            Duration left = Duration.ofNanos(Math.max(1, deadlineNanos - member.nanos()));
            var _ = peers.ask(leader, encoded, left)
                    .thenAccept(result -> received(attempt, switch (result) {
                        case AskResult.Answered(Bytes bytes) -> LeaderAnswer.decode(bytes);
                        case AskResult.Refused _ -> new LeaderAnswer.Again();
                        case AskResult.Unknown _ -> isRepeatable()
                                ? new LeaderAnswer.Again()
                                : new LeaderAnswer.Failed(EtcdError.TIMEOUT);
                    }));
            if (isRepeatable()) {
                member.loop().schedule(() -> {
                    if (!isOver && attempt == attempts) {
                        attempt();
                    }
                }, Duration.ofMillis(member.config().electionTimeoutMillis()).toNanos());
            }
        }

        private void received(int attempt, LeaderAnswer reply) {
            member.loop().execute(() -> {
                if (!(reply instanceof LeaderAnswer.Again)) {
                    end(reply);
                } else if (!isOver && attempt == attempts) {
                    again();
                }
            });
        }

        private void again() {
            if (member.status().stopped()) {
                end(new LeaderAnswer.Failed(EtcdError.STOPPED));
            } else if (member.nanos() - deadlineNanos >= 0) {
                end(new LeaderAnswer.Failed(member.status().leader() == 0 && isRepeatable()
                        ? EtcdError.NO_LEADER
                        : EtcdError.TIMEOUT));
            } else {
                member.loop().schedule(this::attempt, RETRY_NANOS);
            }
        }

        private void end(LeaderAnswer reply) {
            if (!isOver) {
                isOver = true;
                answer.accept(reply);
            }
        }
    }
}
