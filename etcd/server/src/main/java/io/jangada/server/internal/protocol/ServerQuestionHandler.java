// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.protocol;

import com.google.gson.Gson;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.Answerer;
import io.jangada.raftnode.Clock;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.internal.GroupInternals;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Passes each {@link ServerQuestion} that arrives to the part of the server that answers it. Thread-safe; never blocks. */
public final class ServerQuestionHandler implements Answerer {
    private final BiConsumer<ServerQuestion.ForLeader, Consumer<Bytes>> leader;
    private final Consumer<Consumer<Bytes>> figures;
    private final Runnable trials;
    private final PeerSteps steps;
    private final GroupInternals group;

    /**
     * @param leader answers the questions for the leader
     * @param figures answers those for the console's figures
     * @param trials begins test connections to the peers
     */
    public ServerQuestionHandler(RaftNode<?> node, Clock clock,
            BiConsumer<ServerQuestion.ForLeader, Consumer<Bytes>> leader,
            Consumer<Consumer<Bytes>> figures, Runnable trials) {
        this.leader = leader;
        this.figures = figures;
        this.trials = trials;
        steps = new PeerSteps(node, clock);
        group = GroupInternals.of(node);
    }

    @Override
    public void answer(long from, Bytes body, Consumer<Bytes> reply) {
        ServerQuestion.decode(body).ifPresent(question -> {
            switch (question) {
                case ServerQuestion.ForLeader asked -> leader.accept(asked, reply);
                case ServerQuestion.Figures _ -> figures.accept(reply);
                case ServerQuestion.TraceSteps asked -> reply.accept(steps.answer(from, asked));
                case ServerQuestion.ElectionSteps _ -> answerElectionSteps(reply);
                case ServerQuestion.TryConnections _ -> {
                    trials.run();
                    reply.accept(Bytes.EMPTY);
                }
            }
        });
    }

    private void answerElectionSteps(Consumer<Bytes> reply) {
        var _ = group.inside().thenAccept(
                inside -> reply.accept(Bytes.utf8(new Gson().toJson(inside.elections()))));
    }
}
