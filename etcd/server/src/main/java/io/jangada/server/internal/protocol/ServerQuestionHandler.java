// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.protocol;

import com.google.gson.Gson;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.Answerer;
import io.jangada.raftnode.Clock;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.internal.GroupInternals;
import java.util.function.Consumer;

/** Passes each {@link ServerQuestion} that arrives to the part of the server that answers it. Thread-safe; never blocks. */
public final class ServerQuestionHandler implements Answerer {
    /** Gives no answer, so the question times out. */
    public static final Answerer SILENT = (from, question, reply) -> {};

    private final Answerer leader;
    private final Answerer console;
    private final PeerSteps steps;
    private final GroupInternals group;

    /** {@code leader} and {@code console} get their questions as bytes, because their released API takes bytes. */
    public ServerQuestionHandler(RaftNode<?> node, Clock clock, Answerer leader, Answerer console) {
        this.leader = leader;
        this.console = console;
        steps = new PeerSteps(node, clock);
        group = GroupInternals.of(node);
    }

    @Override
    public void answer(long from, Bytes body, Consumer<Bytes> reply) {
        ServerQuestion.decode(body).ifPresent(question -> {
            switch (question) {
                case ServerQuestion.ForLeader ignored -> leader.answer(from, body, reply);
                case ServerQuestion.Figures ignored -> console.answer(from, body, reply);
                case ServerQuestion.TraceSteps asked -> reply.accept(steps.answer(from, asked));
                case ServerQuestion.ElectionSteps ignored -> answerElectionSteps(reply);
            }
        });
    }

    private void answerElectionSteps(Consumer<Bytes> reply) {
        var unusedEnd = group.inside().thenAccept(
                inside -> reply.accept(Bytes.utf8(new Gson().toJson(inside.elections()))));
    }
}
